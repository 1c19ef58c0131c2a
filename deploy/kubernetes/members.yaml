apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftkms
spec:
  serviceName: raftkms
  # Scaling adds and removes no member: that is the work of `cluster add` and `cluster remove`.
  replicas: 3
  # The first start needs all members at once.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and would stop a second member while one is down. Run `update` after each change.
  updateStrategy:
    type: OnDelete
    # Removes these settings from an existing StatefulSet, which would otherwise refuse the type.
    rollingUpdate: null
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: raftkms
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raftkms
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The drain, then up to 20 s for the member to answer what is outstanding.
      terminationGracePeriodSeconds: 45
      # One member in each of three zones. A pod rather waits than joins another member in its zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: raftkms
      securityContext:
        runAsNonRoot: true
        runAsUser: 26670
        runAsGroup: 26670
        fsGroup: 26670
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # Waits on an empty volume until first-start fills it. Only this container sees the Secret, and only its own pod's part.
        - name: home
          image: raftkms
          command: [sh, /scripts/member.sh, await-home]
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: home, mountPath: /var/lib/raftkms}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: originals, mountPath: /original/home.tar, subPathExpr: $(POD).tar, readOnly: true}
      containers:
        - name: member
          image: raftkms
          command: [sh, /scripts/member.sh, run]
          # So `kubectl exec POD -- raftkms COMMAND` needs no -c.
          workingDir: /var/lib/raftkms/home
          ports:
            - {name: raft, containerPort: 26670}
            - {name: peer, containerPort: 26671}
          # No limit on the processor: a throttled member answers late and loses elections.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          # Alive does not depend on the other members: a restart brings no majority back.
          startupProbe:
            exec:
              command: [sh, /scripts/member.sh, alive]
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 150
          livenessProbe:
            exec:
              command: [sh, /scripts/member.sh, alive]
            periodSeconds: 30
            timeoutSeconds: 15
            failureThreshold: 4
          readinessProbe:
            exec:
              command: [sh, /scripts/member.sh, ready]
            periodSeconds: 5
            timeoutSeconds: 15
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command: [sh, /scripts/member.sh, drain]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: home, mountPath: /var/lib/raftkms}
            - {name: scripts, mountPath: /scripts, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: scripts
          configMap:
            name: raftkms-scripts
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        # Needed for first starts only; delete the Secret afterwards.
        - name: originals
          secret:
            secretName: raftkms-homes
            optional: true
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: home
        labels:
          # A restored member can help to sign twice.
          velero.io/exclude-from-backup: "true"
      spec:
        # One pod at a time. Needs a CSI driver or a local volume.
        accessModes: [ReadWriteOncePod]
        # storageClassName: a class of local or block disks, with volumeBindingMode WaitForFirstConsumer
        resources:
          requests:
            storage: 10Gi
---
# `update` and a drain of nodes can evict a member only while all others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftkms
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raftkms
