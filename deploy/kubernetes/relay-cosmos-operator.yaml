# Adds the relay to a CosmosFullNode of cosmos-operator. Set the image, and merge these fields into your manifest.
# Keep `node` as the first container. If your `overrides` has TOML tables, put the two new lines before the first table.
# Do not use `kubectl patch --type merge`, which overwrites your own containers, volumes and overrides.
spec:
  # The type for a node with a remote signer. It delays the node's start by 10 s, so the relay is up first.
  type: Sentry
  chain:
    config:
      # A Sentry would listen for its signer on all addresses. Some forks spell this setting with dashes.
      overrides: |
        priv_validator_laddr = "tcp://127.0.0.1:26658"
        priv-validator-laddr = "tcp://127.0.0.1:26658"
  podTemplate:
    metadata:
      labels:
        raftkms-relay: "true"
    containers:
      # When cosmos-operator checks for a chain upgrade, it assumes that the first container is the node.
      - name: node
      # The relay cannot be an init container. cosmos-operator does not support restartPolicy, so the node would wait
      # for the relay to exit.
      - name: raftkms-relay
        image: raftkms:0.4.0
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
