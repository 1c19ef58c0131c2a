# Sourced by chaos-tests/suites/kubernetes: 3 of 4 shares, installed by Helm and invited, with the nodes of cosmos-operator and cosmopilot.
# shellcheck shell=bash disable=SC2016,SC2154 # jq has variables of its own; the suite sets the others

make_authority 4 --allow-even
kubectl apply -f "$manifests/keep-volumes.yaml" >/dev/null
check "Helm installs four members, as its values describe" helm install raftkms "$chart" -n raftkms \
  --set image.repository=registry.example.com/raftkms --set storage.className=local --set replicas=4
check "their pods wait" waits "${all[@]}"
for number in "${!all[@]}"; do check "${all[number]} joins" invite "${all[number]}" "${names[number]}"; done
mapfile -t receivers <receivers
check "all are ready" becomes_ready "${all[@]}"
check "a second invitation changes nothing" refuses "has a home already" inside raftkms-0 member env POD=raftkms-0 sh /scripts/member.sh join
check "a relay is admitted" admit_relay
check "the key is split" add_chain --threshold 3 "${receivers[@]:1}"

# The operators do not run here. This makes a pod from the fields that each of them copies into its pod.
fields() { { echo 'apiVersion: trial/v1' && echo 'kind: Node' && cat "$manifests/relay-$1.yaml"; } | as_json | jq -r "$2"; } # OPERATOR FILTER
make_pod() { # OPERATOR FILTER
  fields "$@" | jq --arg name "$1" '. * {apiVersion: "v1", kind: "Pod", metadata: {name: $name}, spec: {automountServiceAccountToken: false}}' |
    kubectl create --validate=strict -f - -o json | jq -e '.metadata.labels["raftkms-relay"] == "true"'
}
signs_above() { member raftkms-0 cluster status --json | jq -e --argjson height "$1" '.chains[0].signs and .keys[0].mark.height > $height'; }
set_image() { helm upgrade raftkms "$chart" --reuse-values --set "image.tag=$1"; }

check "cosmos-operator: the node stays the first container" prints '^node$' fields cosmos-operator '.spec.podTemplate.containers[0].name'
check "the relay's container is valid" make_pod cosmos-operator '.spec.podTemplate | {metadata, spec: {containers: .containers[1:], volumes}}'
check "the chain is taken over" eventually take_over --old-signer-stopped --no-wait
start_load cosmos-operator "$(fields cosmos-operator '.spec.chain.config.overrides | split("\"")[1]')" 6
check "and the node signs through it" eventually signs_above 10
check "helm upgrade names the next command" prints deploy/kubernetes/update set_image second
check "update restarts one holder at a time" update_all
check "all four" prints '^4$' grep -c . evicted
check "no vote was lost" lost_no_vote
kubectl delete pod cosmos-operator >/dev/null

check "cosmopilot: the relay's container is valid" make_pod cosmopilot \
  '{metadata, spec: (.spec.config.sidecars | {containers: [{name: "node", image: "pause:0", securityContext: .[0].securityContext}],
    initContainers: reverse | map({name, image, command, env, resources, securityContext} + if .runBeforeNode then {} else {restartPolicy: "Always"} end)})}'
runs cosmopilot
check "the node has waited until the relay was ready" test -z "$(kubectl logs cosmopilot -c await-raftkms-relay 2>&1)"
start_load cosmopilot "$(fields cosmopilot '.spec.config.override["config.toml"].priv_validator_laddr')" 20000
check "and the node signs through it" eventually signs_above 20005

share=$(echo "$(volume raftkms-3)"/home/pushed-keys/*.share)
cp "$share" old.share
check "the shares are refreshed" member raftkms-0 cluster shares refresh
check "a third image is set" set_image third
hold raftkms-3
kubectl delete pod raftkms-3 --wait=false >/dev/null
stops raftkms-3
cat old.share >"$share"
release raftkms-3
check "a member with an old share is not ready" eventually prints 'Readiness probe failed.*member d cannot sign' kubectl events --for pod/raftkms-3
check "so no other holder can be evicted" refuses "disruption budget" evict raftkms-0

# Changes the pods' script. The annotation makes the kubelet update the file at once.
edit_script() { # SED-SCRIPT
  sed "$1" "$manifests/member.sh" >member.sh
  kubectl patch "$(kubectl get configmap -o name | grep scripts)" -p "$(jq -Rs '{data: {"member.sh": .}}' member.sh)" >/dev/null
  kubectl annotate pod raftkms-3 --overwrite "edited=$SECONDS" >/dev/null
  eventually has_script
}
has_script() { inside raftkms-3 member cmp /scripts/member.sh - <member.sh; }
# Only the kubelet's probe has no parent in the container.
edit_script '2i [ "$1 $PPID" != "ready 0" ] || exit 0'
check "update waits for it, even if Kubernetes takes it for ready" update_refuses "member d cannot sign"
# A probe that does not notice such a share must not mislead the update.
edit_script '2i [ "$1" != ready ] || exit 0'
check "and even if its probe passes, also with --allow-outage" update_refuses "needs 3 matching shares" --allow-outage
edit_script ''
for pod in "${all[@]:0:3}"; do check "$pod consents to the repair" member "$pod" cluster shares repair d "${receivers[3]}"; done
check "then the update finishes" update_all
check "no vote was lost" lost_no_vote

for pod in "${all[@]:0:3}"; do
  check "$pod consents to 4 of 4" member "$pod" cluster shares reshare --threshold 4 --holders a,b,c,d --allow-no-spare "${receivers[@]}"
done
kubectl rollout restart statefulset raftkms >/dev/null
check "without a spare share, update refuses" update_refuses "needs --allow-outage"
check "unless the outage is allowed" update_all --allow-outage
