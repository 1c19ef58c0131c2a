# Adds the relay to a ChainNode of cosmopilot. Set both images, and merge these fields into your manifest.
# Do not set `validator` or `cosmosigner` in the ChainNode. With those fields, cosmopilot gives the node a key or a
# different signer. Without them, it treats the node as a full node: check its pod priority, and turn off peer exchange.
# Do not use `kubectl patch --type merge`, which overwrites your own sidecars.
metadata:
  # The pod inherits this label.
  labels:
    raftkms-relay: "true"
spec:
  config:
    override:
      config.toml:
        priv_validator_laddr: tcp://127.0.0.1:26658
    # Keep this order: cosmopilot starts the sidecars from the last to the first.
    sidecars:
      # A node exits if no signer connects within 3 s, so it waits for the relay. After 30 s it starts anyway, because
      # the relay is not ready while a chain is paused or has not been taken over.
      - name: await-raftkms-relay
        image: raftkms:0.4.0
        runBeforeNode: true
        command: [sh, -c, /opt/raftkms/bin/probe --wait 30 /readyz || true]
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 64Mi}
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
      - name: raftkms-relay
        image: raftkms:0.4.0
        # A cosmopilot sidecar cannot mount its own Secret or volume, so the home comes from the environment. The home
        # is unpacked in memory, to keep the relay's key out of snapshots of the data volume.
        env:
          - name: RELAY_HOME
            valueFrom:
              secretKeyRef: {name: raftkms-relay, key: relay.tar.base64}
        command:
          - sh
          - -ec
          - |
            ulimit -c 0
            umask 077
            mkdir -p /dev/shm/raftkms-relay
            printf %s "$RELAY_HOME" | base64 -d | tar -C /dev/shm/raftkms-relay -xf -
            unset RELAY_HOME
            chmod -R go= /dev/shm/raftkms-relay
            exec /opt/raftkms/bin/raftkms relay -c /dev/shm/raftkms-relay/relay.toml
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
