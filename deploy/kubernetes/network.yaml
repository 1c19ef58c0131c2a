# Gives each member its name, raftkms-N.raftkms.raftkms.svc. Members must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: raftkms
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: raftkms
  ports:
    - {name: raft, port: 26670}
    - {name: peer, port: 26671}
---
# Members reach each other and DNS, and relays reach the members. Add a rule for each of these that you use: `rpc` of a chain,
# direct links to a node, Vault or a cloud KMS, Prometheus.
# Ports 26672 to 26675 are for replacement members that use other ports than the old member in their pod.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raftkms
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: raftkms
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raftkms
      ports:
        - {port: 26670, protocol: TCP}
        - {port: 26671, protocol: TCP}
        - {port: 26672, protocol: TCP}
        - {port: 26673, protocol: TCP}
        - {port: 26674, protocol: TCP}
        - {port: 26675, protocol: TCP}
    # Both the pod and its namespace need the label.
    - from:
        - namespaceSelector:
            matchLabels:
              raftkms-relay: "true"
          podSelector:
            matchLabels:
              raftkms-relay: "true"
      ports:
        - {port: 26671, protocol: TCP}
        - {port: 26673, protocol: TCP}
        - {port: 26675, protocol: TCP}
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raftkms
      ports:
        - {port: 26670, protocol: TCP}
        - {port: 26671, protocol: TCP}
        - {port: 26672, protocol: TCP}
        - {port: 26673, protocol: TCP}
        - {port: 26674, protocol: TCP}
        - {port: 26675, protocol: TCP}
    # Allow DNS at any address. NodeLocal DNSCache and GKE's Cloud DNS answer on the Kubernetes node, which no selector
    # matches.
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    # OpenShift's DNS service forwards to port 5353, and a policy sees the pod's port.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    # Uncomment this rule if the members send messages (notify.toml). Telegram, Discord, Slack and PagerDuty use port 443.
    # - ports:
    #     - {port: 443, protocol: TCP}
