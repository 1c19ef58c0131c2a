# Sourced by chaos-tests/suites/kubernetes: the life of three members, with the commands of docs/containers.md.
# shellcheck shell=bash disable=SC2016,SC2154 # jq has variables of its own; the suite sets the others

make_homes 3
store_homes() { kubectl delete secret raftkms-homes >/dev/null && kubectl create secret generic raftkms-homes "$@" >/dev/null; }
store_homes --from-file raftkms-0.tar=homes/raftkms-1.tar
kubectl cordon host3 >/dev/null
check "the API server takes the manifests, strictly and without a warning" kubectl apply --validate=strict --warnings-as-errors -k "$manifests"
check "and would refuse a mistyped field" refuses 'unknown field' kubectl apply --validate=strict --dry-run=server \
  -f <(kubectl kustomize "$manifests" | sed s/publishNotReadyAddresses/publishNotReadyAdresses/)
zones() { kubectl get pods -o json | jq -r '[.items[].spec.nodeName // "none"] | sort | join(" ")'; }
endpoints() { kubectl get endpointslices -o json | jq '[.items[].endpoints[]? | select(.conditions.ready)] | length'; }
check "with two zones, the third pod is not scheduled" eventually prints 'topology spread' kubectl get pods -o json
kubectl uncordon host3 >/dev/null
check "three pods pass the restricted Pod Security level, and get three zones" eventually prints '^host1 host2 host3$' zones
check "the service publishes them before they are ready" eventually prints '^3$' endpoints
check "a new pod waits" waits "${all[@]}"

check "the home of another pod: refused" refuses "is the home of member b" first_start raftkms-0
store_homes --from-file homes
kubectl delete pods "${all[@]}" >/dev/null
waits "${all[@]}" >/dev/null
mkdir cut
printf '#!/bin/sh\n[ "${10}" != place ] || { echo "connection lost" >&2; exit 1; }\nexec %s "$@"\n' "$(command -v kubectl)" >cut/kubectl
chmod +x cut/kubectl
check "first-start is cut off after its record" refuses "connection lost" env "PATH=$work/cut:$PATH" "$manifests/first-start" "${all[@]}"
check "the same line finishes" first_start "${all[@]}"
check "the startup probe passes" is_alive raftkms-0
check "ready before a key is enrolled" becomes_ready "${all[@]}"
check "a relay is admitted" admit_relay
check "a chain is added" add_chain
check "the status names the chain" eventually prints "trial-1 +prepared" member raftkms-0 chain list
for pod in "${all[@]}"; do check "$pod is ready with the key" eventually script "$pod" ready; done
check "first-start once more changes nothing" prints "has its home already" first_start "${all[@]}"

make_node
check "the API server takes the relay's patch" kubectl patch statefulset node --warnings-as-errors --patch-file "$manifests/relay-patch.yaml"
check "strictly, too" kubectl replace --validate=strict --dry-run=server \
  -f <(kubectl get statefulset node -o json | kubectl patch --local -f - -o json --patch-file "$manifests/relay-patch.yaml")
kubectl scale statefulset node --replicas 1 >/dev/null
check "the node starts, although its chain is not taken over" runs node-0
check "the takeover is shown when the relay has connected" eventually prints "above 5/0/precommit" take_over --dry-run
check "and carried out" eventually take_over --old-signer-stopped --no-wait
start_load node-0 tcp://127.0.0.1:26658 6
check "a node signs through the relay in its pod" eventually prints '^SIGNING' member raftkms-0 cluster status

first=$(leader)
other=raftkms-$(((${first#*-} + 1) % 3))
hold "$first"
check "the budget allows one eviction" eventually evict "$first"
check "and no second one" refuses "disruption budget" evict "$other"
check "SIGTERM reaches the member through process 1" stops "$first"
check "preStop has drained the leader" test -e "$(volume "$first")/home/data/drained"
release "$first"
check "its next pod has another address, and becomes ready by itself" becomes_ready "$first"
check "and is not drained any more" eventually test ! -e "$(volume "$first")/home/data/drained"

first=$(leader)
check "the hook's command drains a leader" script "$first" drain
check "which follows now" eventually prints "follower,drain +$first" member raftkms-0 cluster status
restart "$first"
becomes_ready "$first"
eventually test ! -e "$(volume "$first")/drained-for-stop"

member "$other" cluster drain >/dev/null
restart "$other"
check "the next member returns, too" becomes_ready "$other"
check "an operator's drain stays" test -e "$(volume "$other")/home/data/drained"
member "$other" cluster undrain >/dev/null

stays_open() { eventually logged "$1" "cannot start (exit code $2)" && is_alive "$1"; }
inside raftkms-0 member sed -i s/^profile/profil/ raftkms.toml
check "a typo does not get a running member killed" script raftkms-0 alive
restart raftkms-0
check "at the next start, the container stays open" stays_open raftkms-0 10
check "and is not ready" eventually prints 'Readiness probe failed: the member cannot start' kubectl events --for pod/raftkms-0
check "it tries again by itself, with back-off" eventually logged raftkms-0 "next attempt is in 20 s"
check "and stops on SIGTERM" restart raftkms-0
stays_open raftkms-0 10 >/dev/null
check "config check names the typo" refuses profil member raftkms-0 config check raftkms.toml
inside raftkms-0 member sed -i s/^profil/profile/ raftkms.toml
check "the member starts when the file is fixed" becomes_ready raftkms-0

openssl x509 -x509toreq -in mycluster/a/tls/member.pem -key mycluster/a/tls/member.key -copy_extensions copy |
  openssl x509 -req -CA mycluster/ca/ca.pem -CAkey mycluster/ca/ca.key -copy_extensions copy -set_serial 1 -days 0 -out expired.pem
cat expired.pem >"$(volume raftkms-0)/home/tls/member.pem"
restart raftkms-0
check "an expired certificate: the container stays open" stays_open raftkms-0 13
check "and the log says so" logged raftkms-0 RK-1303
renew() {
  member raftkms-0 cluster cert request --print </dev/null | "$program" cluster cert renew --ca mycluster/ca --member a |
    member raftkms-0 cluster cert install
}
check "it is renewed in the container" renew
check "and the member starts" becomes_ready raftkms-0

apply_image second
signal() { inside raftkms-0 member sh -c "kill -$1 \$(cat /proc/1/task/1/children)"; }
settles
signal STOP
check "update notices a frozen member before Kubernetes does" refuses "raftkms-0 is not ready: " update --wait 0
signal CONT
kubectl patch pdb raftkms -p '{"spec": {"maxUnavailable": 0}}' >/dev/null
check "update obeys the disruption budget" update_refuses "disruption budget"
apply_image second
first=$(leader)
check "update restarts one member at a time" update_all
check "the leader last" prints "^raftkms-. raftkms-. $first\$" xargs -a evicted
check "all have the new image" prints '^(raftkms:second ?){3}$' kubectl get pods "${all[@]}" -o 'jsonpath={.items[*].spec.containers[0].image}'
check "a second run has nothing to do" prints '^All 3 pods' update --wait 30

apply_image broken
check "an image that does not start: update ends after one pod" eventually refuses evicted update --wait 0
first=$(sed -n 's/^evicted //p' output)
check "which the kubelet restarts in vain" eventually has "$first" '.status.containerStatuses[0].restartCount > 0'
check "update stops no second one when it is run again" update_refuses "$first is not ready"
apply_image second
check "with the old image applied, it evicts the pod that hangs" update_all
check "and no other" prints "^$first\$" xargs -a evicted

lose_volume raftkms-2
check "a lost volume: the pod waits, although the Secret has its home" waits raftkms-2
check "first-start refuses the old name" refuses "member c has started before" first_start raftkms-2
check "and leaves the volume empty" test -z "$(ls -A "$(volume raftkms-2)")"
kubectl delete "$(kubectl get configmap -o name | grep started-c)" >/dev/null
first_start raftkms-2 >/dev/null
check "with the record deleted, the other members refuse it" eventually logged raftkms-2 RK-2604
check "it is not started again" eventually logged raftkms-2 "not started again"
check "its pod stays alive" is_alive raftkms-2
check "and is not ready" eventually prints 'Readiness probe failed: the member refused for safety' kubectl events --for pod/raftkms-2
kubectl rollout restart statefulset raftkms >/dev/null
check "update does not start it again either" update_refuses "refused for safety"

members() { member raftkms-0 cluster status | awk '/^[a-e]  .*svc:/ { print $1 }' | sort | xargs; }
address=raftkms-2.raftkms.raftkms.svc
lose_volume raftkms-2
check "a replacement as in the manual: the pod gets an empty volume" waits raftkms-2
check "member d is invited into the pod of c" invite raftkms-2 "d=$address,listen=0.0.0.0"
check "and is alive while it waits for its admission" eventually is_alive raftkms-2
check "and replaces c at the same address" member raftkms-0 cluster replace c "d=$address" "$(cat receivers)"
check "the new member is ready" becomes_ready raftkms-2
check "and the old one is gone" eventually prints '^a b d$' members

check "no vote was lost" lost_no_vote

kubectl delete secret raftkms-homes >/dev/null
kubectl delete pods "${all[@]}" >/dev/null
check "all stop at once, and return without the Secret" becomes_ready "${all[@]}"
