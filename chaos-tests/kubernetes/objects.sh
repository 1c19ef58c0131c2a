# Sourced by chaos-tests/suites/kubernetes: what applying, pruning and deleting do to the objects, and what the chart renders.
# shellcheck shell=bash disable=SC2016,SC2154 # jq has variables of its own; the suite sets the others

has_volumes() { kubectl get pvc -o json | jq -e '[.items[] | select(.metadata.deletionTimestamp | not)] | length == 3'; }
intact() { prints Active kubectl get namespace raftkms && has_volumes; }
processed() { kubectl get statefulset raftkms -o json | jq -e '.metadata.generation == .status.observedGeneration'; }
guarded() { refuses "destroys the volumes" kubectl delete namespace raftkms --dry-run=server; }

# ---- on top of the released manifests ----

git -C "$root" archive --prefix released/ 1ccd64fe:deploy/kubernetes | tar -x
# The released script would wait for a key. The extra line makes the pods outdated when the current manifests are applied.
{ cat "$manifests/member.sh" && echo; } >released/member.sh
make_homes 3
kubectl apply -k released >/dev/null
eventually released/first-start "${all[@]}"
check "members run with the released manifests" becomes_ready "${all[@]}"
lose_volume raftkms-0
waits raftkms-0 >/dev/null
check "update refuses a StatefulSet that rolls by itself" update_refuses "Apply the manifests"
check "and wrong arguments" refuses Usage update --wait soon
check "the manifests apply on the server's side, on top of the released ones" kubectl apply --server-side --force-conflicts --dry-run=server -k "$manifests"
kubectl patch statefulset raftkms -p '{"spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}}' >/dev/null
check "and with kubectl apply -k, even with a partition set" kubectl apply --warnings-as-errors -k "$manifests"
eventually processed
check "which stops no second member while one is down" none_is_stopping
lose_volume raftkms-1
waits raftkms-1 >/dev/null
check "with two members down, update evicts none" update_refuses "raftkms-1 is not ready"

check "the namespace cannot be deleted" eventually guarded
check "nor pruned, now that the resources lack it" refuses "destroys the volumes" kubectl apply -k "$manifests" --prune --all --prune-allowlist core/v1/Namespace
kubectl create namespace other >/dev/null
check "another namespace can" kubectl delete namespace other --wait=false
cp -r "$manifests" gitops
sed -i 's/# - namespace.yaml/- namespace.yaml/' gitops/kustomization.yaml
kubectl apply -k gitops >/dev/null
check "with its line enabled, Argo CD and Flux are told to keep it" jq -e '.metadata.annotations |
  .["argocd.argoproj.io/sync-options"] == "Prune=false,Delete=false" and .["kustomize.toolkit.fluxcd.io/prune"] == "disabled"' \
  <(kubectl get namespace raftkms -o json)

# ---- DNS, by the rules of the NetworkPolicy: nothing enforces it here ----

egress() { # NAMESPACE PORT; the namespace is empty for an address that is no pod
  kubectl get networkpolicy raftkms -o json | jq -r --arg namespace "$1" --argjson port "$2" '[.spec.egress[] |
    select(.to == null or any(.to[]; . == {namespaceSelector: {matchLabels: {"kubernetes.io/metadata.name": $namespace}}})) |
    .ports // [{$port, protocol: "any"}] | .[] | select(.port == $port).protocol] | "open: " + (unique | join(" "))'
}
check "the policy allows DNS in kube-system" prints 'TCP UDP' egress kube-system 53
check "on the node, for NodeLocal DNSCache and Cloud DNS" prints 'TCP UDP' egress '' 53
check "and on OpenShift" prints 'TCP UDP' egress openshift-dns 5353
check "but not the web" prints '^open: $' egress '' 443

# ---- the chart ----

rendered() { helm template raftkms "$chart" "$@" | as_json; }
comparable() {
  sed -E 's/raftkms-scripts-[a-z0-9]+/raftkms-scripts/' |
    jq -sS 'map(select(.metadata.name != "raftkms-keep-volumes") | del(select(.kind == "ConfigMap").metadata.annotations)) | sort_by(.kind)'
}
same_objects() { rendered | comparable >chart.json && kubectl kustomize "$manifests" | as_json | comparable | diff - chart.json; }
check "the chart passes helm lint" helm lint --strict "$chart"
check "and can be packaged" helm package "$chart"
chart=$(echo "$work"/raftkms-*.tgz)
check "the package renders the same objects as kustomize" same_objects
check "a mistyped value is refused" refuses clasName rendered --set storage.clasName=fast
check "so is a budget for two members" refuses maxUnavailable rendered --set maxUnavailable=2
cat >values.yaml <<'END'
image: {repository: given-repository, tag: given-tag}
imagePullSecrets: [{name: given-secret}]
replicas: 5
maxUnavailable: 0
spread: {topologyKey: given-topology, minDomains: 5}
storage: {className: given-class, size: 77Gi}
podLabels: {given-label: a}
podAnnotations: {given-annotation: a}
nodeSelector: {given-node: a}
tolerations: [{key: given-taint, operator: Exists}]
affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: given-affinity, labelSelector: {}}]}}
priorityClassName: given-priority
serviceAccountName: given-account
extraVolumes: [{name: extra, secret: {secretName: given-volume}}]
resources: {limits: {memory: 3Gi}}
env: [{name: A, value: given-env}]
extraVolumeMounts: [{name: extra, mountPath: /given-mount}]
networkPolicy:
  dnsPeers: [{podSelector: {matchLabels: {given-dns: a}}}]
  extraIngress: [{ports: [{port: given-in}]}]
  extraEgress: [{ports: [{port: given-out}]}]
END
has_values() {
  local value
  rendered -n default -f values.yaml | kubectl -n default create --validate=strict --dry-run=server -o yaml -f - >created || return
  while read -r value; do
    grep -qF "$value" created || { echo "missing: $value" && return 1; }
  done < <(grep -Eo 'given-[a-z]+|[0-9]+Gi|[a-zA-Z]+: [05]' values.yaml)
}
check "every value reaches the API server" has_values

# ---- the operators' own schemas ----

fits() { # OPERATOR RESOURCE
  kubectl patch --local --type merge --patch-file "$manifests/relay-$1.yaml" -o json -f - <<<"---"$'\n'"$2" |
    kubectl create --validate=strict --dry-run=server -f -
}
if [ -n "${RAFTKMS_OPERATOR_CRDS:-}" ]; then
  kubectl create -f "$RAFTKMS_OPERATOR_CRDS" >/dev/null
  check "the relay fits a CosmosFullNode" eventually fits cosmos-operator '{apiVersion: cosmos.strange.love/v1, kind: CosmosFullNode,
    metadata: {name: node}, spec: {replicas: 1, podTemplate: {image: node}, chain: {chainID: trial-1, network: trial, binary: noded, app: {minGasPrice: 0stake}},
    volumeClaimTemplate: {storageClassName: local, resources: {requests: {storage: 1Gi}}}}}'
  check "and a ChainNode" eventually fits cosmopilot '{apiVersion: cosmopilot.voluzi.com/v1, kind: ChainNode, metadata: {name: node},
    spec: {app: {image: node, app: noded}, genesis: {configMap: genesis}}}'
else
  say "skipped: the schemas of cosmos-operator and cosmopilot, because RAFTKMS_OPERATOR_CRDS is not set"
fi

# ---- deleting ----

all_stop() { eventually prints '^\[\]$' kubectl get pods -o 'jsonpath={.items}'; }
check "kubectl delete -k" kubectl delete -k "$manifests"
check "stops the pods" all_stop
check "and keeps the namespace and the volumes" intact
check "Helm installs on those volumes" helm install raftkms "$chart"
check "and the remaining member starts from its home" is_alive raftkms-2
check "helm uninstall" helm uninstall raftkms
check "stops the pods" all_stop
check "and keeps the volumes, too" intact

kubectl apply -k "$manifests" >/dev/null
runs raftkms-2
check "a new installation is guarded again" eventually guarded
kubectl annotate namespace raftkms raftkms-may-delete=true >/dev/null
check "until the annotation allows the deletion" kubectl delete namespace raftkms --dry-run=server
kubectl annotate namespace raftkms raftkms-may-delete- >/dev/null

# Without its first rule, the policy lets the deletion through, as it does in its first second.
kubectl patch validatingadmissionpolicy raftkms-keep-volumes --type json -p '[{"op": "remove", "path": "/spec/validations/0"}]' >/dev/null
eventually kubectl delete namespace raftkms --wait=false
check "after a prune that was faster than the policy, Kubernetes cannot empty the namespace" \
  eventually prints "deleted while it held" kubectl get namespace raftkms -o json
check "the volumes stay" has_volumes
check "and so do the pods" none_is_stopping
check "and the members' names" prints raftkms- kubectl get endpointslices
check "with their service and policy" kubectl get service,networkpolicy raftkms
kubectl annotate namespace raftkms raftkms-may-delete=true >/dev/null
check "the annotation lets Kubernetes go on" all_stop
