# Adds the relay to the pod of a validator node, which then listens on 127.0.0.1 only. Set the image here, and
# priv_validator_laddr = "tcp://127.0.0.1:26658" in the node's config.toml. Then run:
#   kubectl -n chain patch statefulset NODE --patch-file relay-patch.yaml
spec:
  template:
    metadata:
      labels:
        raftkms-relay: "true"
    spec:
      initContainers:
        # This sidecar starts before the node and stops after it. The relay has no readiness probe, because a failed
        # probe would take the node out of service.
        - name: raftkms-relay
          image: raftkms:0.4.0
          restartPolicy: Always
          # A relay has no state to protect, so it starts from the Secret's files each time.
          command:
            - sh
            - -ec
            - |
              ulimit -c 0
              umask 077
              mkdir -p /relay/home
              tar -C /relay/home -xf /original/relay.tar
              chmod -R go= /relay/home
              exec /opt/raftkms/bin/raftkms relay -c /relay/home/relay.toml
          # A node exits if no signer connects within 3 s, so it waits for the relay. After 30 s it starts anyway,
          # because the relay is not ready while a chain is paused or has not been taken over.
          startupProbe:
            exec:
              command: [sh, -c, /opt/raftkms/bin/probe --wait 30 /readyz || true]
            periodSeconds: 1
            timeoutSeconds: 60
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 26670
            runAsGroup: 26670
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: raftkms-relay-original, mountPath: /original, readOnly: true}
            - {name: raftkms-relay-home, mountPath: /relay}
      volumes:
        - name: raftkms-relay-original
          secret:
            secretName: raftkms-relay
        - name: raftkms-relay-home
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
