# Sourced by chaos-tests/suites/kubernetes: from the last release with a native image to this one, and back, while a node signs.
# shellcheck shell=bash disable=SC2016,SC2154 # jq has variables of its own; the suite sets the others

git -C "$root" archive --prefix released/ 03794dfc:deploy/kubernetes | tar -x
current=$manifests
manifests=$work/released
all_run() { prints "^(raftkms:$1 ?){3}\$" kubectl get pods "${all[@]}" -o 'jsonpath={.items[*].spec.containers[0].image}'; }
update_to() { apply_image "$1" && update_all && prints '^3$' grep -c . evicted && all_run "$1"; }
signs() { eventually prints '^SIGNING' member raftkms-0 cluster status; }
# Restarts the node's pod with the relay of the manifests.
use_relay() { # TAG
  kubectl scale statefulset node --replicas 0 && kubectl delete pod node-0 --ignore-not-found &&
    kubectl patch statefulset node --patch-file <(sed "s/image: raftkms:.*/image: raftkms:$1/" "$manifests/relay-patch.yaml") &&
    kubectl scale statefulset node --replicas 1 && runs node-0
}

old=old
if [ -z "${RAFTKMS_OLD_IMAGE:-}" ]; then
  say "skipped: the old image, because RAFTKMS_OLD_IMAGE is not set. The new image takes its place."
  old=third
fi
make_homes 3
apply_image "$old"
eventually first_start "${all[@]}"
check "members run with the released manifests" becomes_ready "${all[@]}"
check "a relay is admitted" admit_relay
check "a chain is added" add_chain
make_node
check "the node gets the released relay" use_relay "$old"
check "the chain is taken over" eventually take_over --old-signer-stopped --no-wait
start_load node-0 tcp://127.0.0.1:26658 6
check "and signs" signs
check "the released script updates the released manifests to the new image" update_to second
check "no vote was lost" lost_no_vote

check "the released sidecar runs the new image" use_relay second
await_relay node-0
start_load node-0 tcp://127.0.0.1:26658 20000
check "and signs" signs
manifests=$current
check "the new manifests take over" update_to second
check "and roll back to the old image" update_to "$old"
check "no vote was lost" lost_no_vote

# Kubernetes starts the node's container only after the sidecar's startup probe.
check "the node gets the new sidecar" use_relay second
check "which is ready when the node starts" inside node-0 raftkms-relay /opt/raftkms/bin/probe /readyz
