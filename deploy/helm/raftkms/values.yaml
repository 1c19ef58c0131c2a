# Install the chart without --wait, because the pods start only after you have invited the members (docs/containers.md):
#   kubectl apply -f deploy/kubernetes/namespace.yaml -f deploy/kubernetes/keep-volumes.yaml
#   helm install raftkms deploy/helm/raftkms -n raftkms --set image.repository=registry.example.com/raftkms --set storage.className=local
# After `helm upgrade`, run deploy/kubernetes/update. For a key with 3 of 4 shares, set replicas and spread.minDomains to 4:
# signing stops if a zone with two of the members fails.
#
# An empty value keeps the default from manifests/. Install only one release per namespace, because the object names are
# fixed.
image:
  repository: raftkms
  # Defaults to the chart's appVersion.
  tag: ""
  # An image digest (sha256:…) to use instead of the tag.
  digest: ""
imagePullSecrets: []

# The number of pods. This value does not change the membership. To add or remove a member, use `cluster add` or
# `cluster remove`.
replicas: 3
# Set 0 if signing needs every member, as with 3 of 3 shares.
maxUnavailable: 1
# The pods are spread over at least minDomains values of this node label.
spread:
  topologyKey: topology.kubernetes.io/zone
  minDomains: 3

# Kubernetes does not let you change these values after the installation.
storage:
  className: ""
  size: ""

# Settings for the pod.
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
serviceAccountName: ""
extraVolumes: []

# Settings for the member's container. Do not set a CPU limit, because a throttled member loses elections.
resources: {}
env: []
extraVolumeMounts: []

# Messages to Telegram, Discord, Slack, PagerDuty or a webhook (docs/containers.md).
notify:
  # A Secret in the release's namespace that has the key notify.toml. If it is set, the network policy allows the ports below.
  existingSecret: ""
  ports: [443]
  # Limits those ports to these peers, such as [{ipBlock: {cidr: 203.0.113.0/24}}].
  peers: []

networkPolicy:
  enabled: true
  # Limits port 53 to these peers, such as [{ipBlock: {cidr: 10.96.0.10/32}}].
  dnsPeers: []
  # Rules for Prometheus, `rpc`, direct links, Vault or a cloud KMS.
  extraIngress: []
  extraEgress: []
