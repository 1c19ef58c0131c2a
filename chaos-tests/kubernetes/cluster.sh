# Sourced by chaos-tests/suites/kubernetes: starts a cluster of three kubelets, and has the commands that the parts share.
# shellcheck shell=bash disable=SC2016,SC2154 # jq has variables of its own; the suite sets the others

# ---- the container runtime and the images ----

# Debian 12's containerd can run without cgroup controllers. It is only unpacked, so the machine's own engine stays as it is.
runtime=$cache/kubernetes-runtime
fetch_runtime() {
  [ ! -d "$runtime" ] || return 0
  "$root/deploy/build/image/sources" |
    mmdebstrap --quiet --variant=extract --include=containerd,runc,containernetworking-plugins bookworm "$place/debian" - &&
    mkdir -p "$cache" "$place/runtime" &&
    mv "$place"/debian/usr/{bin/containerd*,bin/ctr,sbin/runc,lib/cni} "$place/runtime" && mv "$place/runtime" "$runtime"
}

# Our image under several tags, and its Debian layer alone: as the pause image, and as a release that cannot start.
make_images() (
  cd "$place" && mkdir images || exit
  [ -n "${RAFTKMS_IMAGE:-}" ] || SOURCE_DATE_EPOCH=$(date +%s) "$root/deploy/build/image/archive" "$portable" 0.4.0 image.tar || exit
  echo '[]' >old.json
  if [ -n "${RAFTKMS_OLD_IMAGE:-}" ]; then
    tar -C images -xf "$RAFTKMS_OLD_IMAGE" && jq '.[0].RepoTags = ["raftkms:old"]' images/manifest.json >old.json || exit
  fi
  tar -C images -xf "${RAFTKMS_IMAGE:-image.tar}" && cd images &&
    jq '.rootfs.diff_ids |= .[:1] | .config = {Entrypoint: ["/bin/sleep", "infinity"]}' "$(jq -r '.[0].Config' manifest.json)" >pause.json &&
    jq '.[0] | [.RepoTags = [("", "registry.example.com/") + "raftkms:" + ("0.4.0", "second", "third")],
      {Config: "pause.json", RepoTags: ["pause:0", "raftkms:broken"], Layers: .Layers[:1]}]' manifest.json >tagged.json &&
    jq -s add tagged.json ../old.json >manifest.json && tar -cf ../images.tar blobs pause.json manifest.json
)

# ---- memory limits, which the script runc sets ----

# Sets "memory" to a new group of the memory controller, or to nothing on a host that has only cgroup v2.
make_memory_group() {
  memory=$(findmnt -n -t cgroup -O memory -o TARGET) || { say "skipped: the memory limits, which need cgroup v1" && return; }
  memory+=$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)/${place##*/}
  mkdir "$memory" "$place/memory"
}

# Prints the peak of each kind of container. Fails if the kernel has killed a process.
stayed_within_limits() {
  local group
  for group in "$place"/memory/*/; do
    echo "$(basename "${group%.*}") $(cat "$group"/memory.{max_usage,limit}_in_bytes | xargs) $(sed -n 's/^oom_kill //p' "$group/memory.oom_control")"
  done | sort -k 2,2nr | awk '!seen[$1]++ { printf "%s: at most %d of %d MiB\n", $1, $2 / 2^20, $3 / 2^20 }
    $4 != "0" { print $1 " ran out of memory"; killed = 1 } END { exit killed || !seen["member"] }'
}

# ---- the cluster: three hosts in three zones, with local volumes ----

start_cluster() {
  local token number disk
  [ -z "$memory" ] || { mkdir "$memory/${work##*/}" && mount --bind "$memory/${work##*/}" "$place/memory"; }
  ip link set lo up
  ip link add switch address 02:00:00:00:00:01 up type bridge
  ip addr add 10.0.0.1/24 dev switch
  openssl genrsa -out accounts.key 2048 2>/dev/null
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens
  etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens --authorization-mode RBAC \
    --advertise-address 10.0.0.1 --service-cluster-ip-range 10.96.0.0/24 --service-account-issuer trial \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --kubelet-preferred-address-types InternalIP --disable-admission-plugins TaintNodesByCondition >api.log 2>&1 &
  {
    kubectl config set-cluster trial --server https://10.0.0.1:6443 --certificate-authority certificates/apiserver.crt
    kubectl config set-credentials admin --token "$token"
    kubectl config set-context trial --cluster trial --user admin --namespace raftkms
    kubectl config use-context trial
  } >/dev/null
  eventually kubectl get --raw /readyz
  kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --controllers statefulset,disruption,serviceaccount,persistentvolume-binder,pvc-protection,endpointslice,namespace,garbagecollector \
    >controllers.log 2>&1 &
  kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 >scheduler.log 2>&1 &
  printf '.:53 {\n bind 10.0.0.1\n kubernetes cluster.local {\n  kubeconfig %s trial\n }\n}\n' "$KUBECONFIG" >Corefile
  coredns >dns.log 2>&1 &
  kubectl create -f - >/dev/null <<<'---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
  metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}'
  for number in 1 2 3; do
    mkdir -p "$cgroup/${work##*/}$number" "host$number/disks/$number"-{1..5}
    (echo 0 >"$cgroup/${work##*/}$number/cgroup.procs" && cd "host$number" &&
      exec unshare --net --mount --uts --ipc --cgroup "$root/chaos-tests/kubernetes/host" "$number" "$runtime" "$place/images.tar") >"host$number.log" 2>&1 &
    await 30 has_own_network $!
    ip link add "host$number" master switch up type veth peer name eth0 netns $!
    ip route add "10.244.$number.0/24" via "10.0.0.1$number"
    for disk in "$work/host$number"/disks/*; do
      echo "---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk-${disk##*/}}, spec: {storageClassName: local, capacity: {storage: 10Gi},
  accessModes: [ReadWriteOncePod], local: {path: $disk},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [host$number]}]}]}}}}"
    done | kubectl create -f - >/dev/null
  done
  eventually kubectl wait --for condition=Ready node host{1,2,3} || { tail host?.log && return 1; }
}

# ---- pods ----

inside() { kubectl exec -i "$1" -c "$2" -- "${@:3}"; } # POD CONTAINER COMMAND...
member() { inside "$1" member raftkms "${@:2}"; }
script() { inside "$1" member sh /scripts/member.sh "$2"; }
first_start() { "$manifests/first-start" "$@"; }
apply_image() { kubectl kustomize "$manifests" | sed "s/image: raftkms:.*/image: raftkms:$1/" | kubectl apply -f - >/dev/null; } # TAG
update() { "$manifests/update" "$@"; }

has() { kubectl get pod "$1" -o json | jq -e "$2" >/dev/null || { kubectl get pods -o wide && return 1; }; } # POD FILTER
logged() { kubectl logs "$1" -c "${3:-member}" >log && grep -- "$2" log; }                                 # POD TEXT [CONTAINER]
runs() { eventually has "$1" '.status.containerStatuses[0].state.running'; }
# The startup probe has passed, and the kubelet has never restarted the container.
is_alive() { eventually has "$1" '.status.containerStatuses[0] | .started and .restartCount == 0'; }
is_ready() { has "$1" '.status.containerStatuses[0].ready'; }
becomes_ready() { for pod; do eventually is_ready "$pod" || { kubectl logs --tail 20 "$pod" && return 1; }; done; }
settles() { eventually prints "^${#all[@]}\$" kubectl get statefulset raftkms -o 'jsonpath={.status.availableReplicas}'; }
waits() { for pod; do eventually logged "$pod" 'has no home' home && inside "$pod" home test ! -e /var/lib/raftkms/home || return; done; }
none_is_stopping() { kubectl get pods -o json | jq -e 'all(.items[]; .metadata.deletionTimestamp | not)'; }
leader() { member raftkms-0 cluster status | awk '$2 == "leader" { sub(/\..*/, "", $3); print $3 }' | grep .; }
evict() { kubectl create --raw "/api/v1/namespaces/raftkms/pods/$1/eviction" -f - <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"; }
volume() { kubectl get pv "$(kubectl get pvc "home-$1" -o 'jsonpath={.spec.volumeName}')" -o 'jsonpath={.spec.local.path}'; }
lose_volume() { kubectl delete pvc "home-$1" --wait=false >/dev/null && kubectl delete pod "$1" >/dev/null; }

# Fails if the pod needs its whole grace period. Without the setgid bit, the kubelet applies fsGroup again, as some drivers always do.
restart() { chmod g-s "$(volume "$1")" && kubectl delete pod "$1" --timeout 40s >/dev/null && runs "$1"; }

# A finalizer keeps a pod that has stopped, so that the StatefulSet does not make the next one.
hold() { kubectl patch pod "$1" -p '{"metadata": {"finalizers": ["raftkms.io/trial"]}}' >/dev/null; }
stops() { eventually has "$1" '.status.containerStatuses[0].state.terminated.exitCode | . == 0 or . == 143'; }
release() { kubectl patch pod "$1" --type merge -p '{"metadata": {"finalizers": null}}' >/dev/null && runs "$1"; }

# Runs `update`. Fails if a pod stops before the previous one is ready again. The file "evicted" gets their order.
update_all() { # ARGUMENT...
  local code=0
  kubectl get pods -l app.kubernetes.io/name=raftkms --watch --no-headers \
    -o 'custom-columns=:.metadata.name,:.metadata.deletionTimestamp,:.status.containerStatuses[0].ready' >watched &
  eventually test -s watched && update "$@" || code=$?
  kill $!
  awk '$2 != "<none>" && $1 != down { if (down) exit 1; print down = $1 } $1 == down && $2 $3 == "<none>true" { down = "" }' watched >evicted &&
    return "$code"
}
update_refuses() { eventually refuses "$1" update --wait 0 "${@:2}" && none_is_stopping; } # TEXT ARGUMENT...

# ---- homes and a node ----

names=(a b c d)

# Makes a key and the namespace. Sets "all" to the pods, and "options" to the members for `cluster init`.
name_members() { # MEMBERS
  local number
  all=() options=()
  for ((number = 0; number < $1; number++)); do
    all+=("raftkms-$number")
    options+=(--member "${names[number]}=raftkms-$number.raftkms.raftkms.svc,listen=0.0.0.0")
  done
  "$program" softsign keygen key >/dev/null
  kubectl apply -f "$manifests/namespace.yaml" >/dev/null
}

# Makes a cluster, and the Secret with its homes.
make_homes() { # MEMBERS OPTION...
  local number
  name_members "$1"
  "$program" cluster init --out mycluster "${options[@]}" "${@:2}" >/dev/null
  # Long election timeouts: the control plane shares the processors with the members.
  sed -i 's/^profile = "lan"/profile = "continent"/' mycluster/?/raftkms.toml
  mkdir -m 700 homes
  for number in "${!all[@]}"; do tar -C "mycluster/${names[number]}" -cf "homes/raftkms-$number.tar" .; done
  kubectl create secret generic raftkms-homes --from-file homes >/dev/null
}

# Like make_homes, for members that join with invitations.
make_authority() { # MEMBERS OPTION...
  name_members "$1"
  "$program" cluster init --out mycluster --invite "${options[@]}" "${@:2}" >/dev/null
  sed -i 's/^profile = "lan"/profile = "continent"/' mycluster/ca/first-members/?/raftkms.toml
}

# Invites a member into a waiting pod, and adds its host fingerprint to the file "receivers".
invite() { # POD MEMBER
  "$program" cluster invite "$2" --ca mycluster/ca | inside "$1" home sh /scripts/member.sh join >joined &&
    grep -oP '^Host fingerprint of .*: \K.*' joined | sed 's/^/--to=/' >>receivers
}

# Admits a relay and stores its home in a Secret.
admit_relay() {
  local words
  read -r -a words < <(member raftkms-0 cluster relay invite node --json | jq -r .command) &&
    member raftkms-0 "${words[@]:1}" --out /tmp/relay --json >relay.json &&
    eventually member raftkms-0 cluster relay admit node --fingerprint "$(jq -r .fingerprint relay.json)" &&
    inside raftkms-0 member sh -c 'tar -C /tmp/relay -c . && rm -r /tmp/relay' >relay.tar &&
    base64 <relay.tar >relay.tar.base64 &&
    kubectl create secret generic raftkms-relay --from-file relay.tar --from-file relay.tar.base64
}

# The simulated node has no RPC.
add_chain() { member raftkms-0 chain add trial-1 --relay node:26658 --no-relay-rpc --yes --key - "$@" <key; }

take_over() {
  inside raftkms-0 member sh -c 'cat >/tmp/state.json' <<<'{"height": "5", "round": 0, "step": 3}' &&
    member raftkms-0 chain take-over trial-1 --state /tmp/state.json "$@"
}

# Creates the StatefulSet of a node, without a pod.
make_node() {
  kubectl create -f - >/dev/null <<'END'
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: node}, spec: {replicas: 0, serviceName: node, selector: {matchLabels: {app: node}},
  template: {metadata: {labels: {app: node}}, spec: {terminationGracePeriodSeconds: 5, automountServiceAccountToken: false,
    securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}},
    containers: [{name: node, image: "pause:0", volumeMounts: [], securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}}}
END
}

await_relay() { eventually inside "$1" raftkms-relay /opt/raftkms/bin/probe /readyz; } # POD

# Starts a simulated node beside the pod's relay.
start_load() { # POD ADDRESS FIRST-HEIGHT
  node=$1
  eventually inside "$node" raftkms-relay true
  inside "$node" raftkms-relay sh -c 'echo $$ >/dev/shm/load && exec raftkms bench "$@"' - --listen "$2" --chain-id trial-1 --rate 3 \
    --heights 100000 --first-height "$3" --json /dev/shm/load.json >load.log 2>&1 &
  load=$!
}

# Stops the node. After an import, the three requests of each of the first two heights are refused.
lost_no_vote() {
  inside "$node" raftkms-relay sh -c 'kill "$(cat /dev/shm/load)"' || return
  wait "$load" || true
  inside "$node" raftkms-relay cat /dev/shm/load.json >load.json
  tail -n 2 load.log
  jq -e '.signed > 0 and .refused <= 6 and .invalid + .lost == 0' load.json
}
