apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftkms
spec:
  serviceName: raftkms
  # Scaling does not change the membership. To add or remove a member, use `cluster add` or `cluster remove`.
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
      # Time for the drain, plus up to 20 s for the member to answer pending requests.
      terminationGracePeriodSeconds: 45
      # One member in each of three zones. If no zone is free, the pod stays Pending.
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
        # Waits on an empty volume until `member.sh join` or first-start fills it. Only this container sees the Secret
        # raftkms-homes, and only its own pod's part.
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
          # With this variable, `kubectl exec POD -- raftkms COMMAND` needs no -c option.
          workingDir: /var/lib/raftkms/home
          ports:
            - {name: raft, containerPort: 26670}
            - {name: peer, containerPort: 26671}
          # There is no CPU limit, because a throttled member answers late and loses elections.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          # Liveness does not depend on the other members, because restarting this member cannot restore a majority.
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
            - {name: notify, mountPath: /notify, readOnly: true}
      volumes:
        - name: scripts
          configMap:
            name: raftkms-scripts
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        # The targets of messages, under the key notify.toml. They also need a rule in network.yaml.
        - name: notify
          secret:
            secretName: raftkms-notify
            optional: true
            defaultMode: 0440
        # Only the script first-start needs this; delete the Secret afterwards.
        - name: originals
          secret:
            secretName: raftkms-homes
            optional: true
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: home
        labels:
          # A member that is restored from a backup can cause a double signature.
          velero.io/exclude-from-backup: "true"
      spec:
        # One pod at a time. Needs a CSI driver or a local volume.
        accessModes: [ReadWriteOncePod]
        # storageClassName: a class of local or block disks, with volumeBindingMode WaitForFirstConsumer
        resources:
          requests:
            storage: 10Gi
---
# `update` and `kubectl drain` can evict a member only while all other members are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftkms
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raftkms
