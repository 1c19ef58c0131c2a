# An empty value keeps what manifests/ has. Install one release in a namespace: the names of the objects are fixed.
image:
  repository: raftkms
  # The chart's appVersion unless given.
  tag: ""
  # sha256:…; replaces the tag.
  digest: ""
imagePullSecrets: []

# The number of pods. Changing it adds and removes no member: use `cluster add` and `cluster remove`.
replicas: 3
# Set 0 if signing needs every member, as with 3 of 3 shares.
maxUnavailable: 1
# The pods are spread over at least minDomains values of this node label.
spread:
  topologyKey: topology.kubernetes.io/zone
  minDomains: 3

# Kubernetes does not allow a change of these after the installation.
storage:
  className: ""
  size: ""

# For the pod.
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
serviceAccountName: ""
extraVolumes: []

# For the member's container. Do not limit the processor: a throttled member loses elections.
resources: {}
env: []
extraVolumeMounts: []

networkPolicy:
  enabled: true
  # Limits port 53 to these peers, such as [{ipBlock: {cidr: 10.96.0.10/32}}].
  dnsPeers: []
  # Rules for Prometheus, `rpc`, direct links, Vault or a cloud KMS.
  extraIngress: []
  extraEgress: []
