# Sourced by suites and benchmarks, after library.sh: hosts with systemd. A host is a copy of a bare Debian that
# systemd-nspawn boots in a network namespace of its own. The hosts share one bridge with this machine, which is 10.0.0.254, and reach
# nothing else. The user "you" has sudo on each host, and ssh to all others.
# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with the suite and its other files

# What an operator's fresh host has. Java and compilers are not among it.
bare_packages=(systemd systemd-sysv dbus sudo openssh-server openssh-client openssl ca-certificates curl ufw iproute2)
# What apt can install on a host. These packages and their dependencies are in a repository on its disk.
later_packages=(softhsm2 opensc openjdk-25-jre-headless needrestart)
bare=$cache/bare-debian-$(sha256sum <<<"${bare_packages[*]} + ${later_packages[*]}" | cut -c 1-12)

# Runs that start at the same time share one bare Debian.
make_bare_debian() {
  mkdir -p "$cache"
  { flock 9 && { [ -d "$bare" ] || bootstrap_debian; }; } 9>"$bare.lock"
}

bootstrap_debian() {
  local new=$bare.new
  rm -rf --one-file-system "$new"
  mkdir -p "$new"
  debootstrap --variant=minbase --include="$(IFS=,; echo "${bare_packages[*]}")" trixie "$new" \
    ${RAFTKMS_DEBIAN_MIRROR:+"$RAFTKMS_DEBIAN_MIRROR"} >"$bare.log" 2>&1 || fail "debootstrap failed: $bare.log"
  chroot "$new" sh -ec "
    apt-get clean
    apt-get -qq update
    apt-get -qq install --download-only --no-install-recommends ${later_packages[*]}
    mkdir /srv/packages
    cd /srv/packages
    for file in /var/cache/apt/archives/*.deb; do
      name=\$(dpkg-deb -f \$file Package).deb
      mv \$file \$name
      dpkg-deb -f \$name
      printf 'Filename: %s\nSize: %s\nSHA256: %.64s\n\n' \$name \$(stat -c %s \$name) \"\$(sha256sum \$name)\"
    done >Packages
    echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
    apt-get -qq update" >>"$bare.log" 2>&1 || fail "packages could not be downloaded: $bare.log"
  mv "$new" "$bare"
}

# Copies the bare Debian, and installs a package in the copy: one of the later packages, or a file.
copy_bare_debian() { # DIRECTORY PACKAGE
  local new=$1.new package=$2
  rm -rf "$new"
  cp -a "$bare" "$new"
  [[ $package != */* ]] || { cp "$package" "$new/" && package=/${package##*/}; }
  unshare --pid --fork --mount-proc --root "$new" env -i PATH=/usr/sbin:/usr/bin apt-get install -y "$package" >>"$log" 2>&1 ||
    fail "$2 could not be installed"
  # These members exit before early compilation pays off, and all hosts share the processors.
  printf '[Manager]\nDefaultEnvironment=RAFTKMS_JAVA_OPTS=-XX:CompileThresholdScaling=25\n' | install -D -m 644 /dev/stdin "$new/etc/systemd/system.conf.d/quick.conf"
  mv "$new" "$1"
}

# Installs what the hosts need. Inside `isolated`, nothing can be downloaded.
prepare_hosts() { # SUITE
  [ "$(id -u)" -eq 0 ] || fail "$1: needs root, for namespaces and mounts"
  ensure_commands debootstrap systemd-nspawn:systemd-container ip:iproute2 ssh-keygen:openssh-client pgrep:procps jq curl
  [ -d "$bare" ] || step "bare Debian" make_bare_debian
}

# ---- the namespaces around all hosts ----

# The directory for the hosts' disks. A script that starts with an empty "work" is outside the namespaces.
work=${isolated_work:-}
mapfile -t hierarchies < <(awk '$3 == "cgroup2" || ($3 == "cgroup" && $4 ~ /name=systemd/) { print $2 }' /proc/mounts)

# Runs a script in namespaces of its own: when it exits, its processes, mounts and networks disappear. The caller must also run
# remove_hosts in its EXIT trap, in case it is interrupted.
isolated() { # COMMAND...
  local code=0
  # Not in the tree, because the paths of Docker's sockets must be short.
  work=$(mktemp -d /var/tmp/raftkms-hosts.XXXXXX)
  isolated_work=$work unshare --mount --net --pid --fork --kill-child --mount-proc "$@" &
  wait $! || code=$?
  remove_hosts
  return "$code"
}

remove_hosts() {
  local hierarchy
  [ -n "$work" ] || return 0
  # After an interruption. Killing the first process of the namespaces kills all others, and unshare waits for them.
  if [ -n "$(jobs -pr)" ]; then pkill -KILL -P "$!" && wait; fi
  for hierarchy in "${hierarchies[@]}"; do
    [ ! -d "$hierarchy/${work##*/}" ] || find "$hierarchy/${work##*/}" -depth -type d -delete
  done
  rm -rf --one-file-system "$work"
  work=
}

# Starts the calling suite again with `isolated`. There, it sets "logs" to target/SUITE, moves to $work and creates the network.
isolate_suite() { # SUITE [SCRIPT ARGUMENT...]
  logs=$root/target/$1
  log=$logs/boot.log
  if [ -z "$work" ]; then
    prepare_hosts "$1"
    rm -rf "$logs"
    mkdir -p "$logs"
    trap remove_hosts EXIT
    isolated "${2:-$root/chaos-tests/suites/$1}" "${@:3}"
    exit
  fi
  trap keep_journals EXIT
  cd "$work" || exit
  make_network
}

# ---- the package ----

# After isolate_suite: writes $work/release/raftkms.deb, which is RAFTKMS_DEB, or else a portable package of the jars that are built.
provide_package() {
  mkdir release
  if [ -n "${RAFTKMS_DEB:-}" ]; then cp "$RAFTKMS_DEB" release/raftkms.deb; else make_package; fi
}

make_package() {
  local version
  version=$(project_version "$root")
  mkdir -p build/sbom
  ln -s "$root"/signer-node/target/{lib,"raftkms-signer-node-$version.jar"} build/
  touch build/sbom/{THIRD-PARTY.txt,sbom.json}
  export SOURCE_DATE_EPOCH=$EPOCHSECONDS RAFTKMS_MAINTAINER='Nobody <nobody@example.invalid>'
  "$root/deploy/build/dist/package" "$work/build" "$version"
  "$root/deploy/build/debian/package" "build/portable/raftkms-$version" "$version" "$work/release/raftkms.deb"
}

# ---- waiting ----

# Repeats a command until it succeeds, or ends the script. $1 says what that means; the command's last output is in $work/awaited.
wait_until() {
  await 180 output_to "$work/awaited" "${@:2}" || fail "timed out waiting until $1: $(cat "$work/awaited")"
}

# Like wait_until, for a check: it is silent, and only returns a failure.
eventually() { await 90 "$@" >/dev/null 2>&1; }

# ---- hosts ----

# The process 1 of each host that runs, and the process that started it.
declare -A first_process=() starter=() address=()

# Creates the bridge, and the layer that all hosts have above the bare Debian. Takes lines for /etc/hosts.
# This machine reaches the hosts with `ssh -F $work/ssh_config`.
# shellcheck disable=SC2120 # the lines are optional
make_network() {
  local layer=$work/layer
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add lan type bridge
  ip address add 10.0.0.254/24 dev lan
  # Without an address of its own, the bridge takes that of a port, and changes it when that host is powered off.
  ip link set lan address 02:00:00:00:00:fe up
  mkdir -p "$layer"/{etc/{sudoers.d,systemd/system,systemd/system.conf.d,ssh/ssh_config.d,ssh/sshd_config.d},usr/local/bin}
  printf '%s\n' "127.0.0.1 localhost" "$@" >"$layer/etc/hosts"
  : >"$layer/etc/resolv.conf"
  : >"$layer/etc/machine-id"
  ln -s /dev/null "$layer/etc/systemd/system/console-getty.service"
  # All hosts would train at once, on the same two cores.
  ln -s /dev/null "$layer/etc/systemd/system/raftkms-training.service"
  # The setting of library.sh: for services, and for sudo and ssh.
  printf '%s\n' '[Manager]' 'DefaultEnvironment=RAFTKMS_USUAL_RPC_PORT=off' >"$layer/etc/systemd/system.conf.d/no-usual-rpc.conf"
  echo RAFTKMS_USUAL_RPC_PORT=off >"$layer/etc/environment"
  echo 'you ALL=(ALL) NOPASSWD: ALL' >"$layer/etc/sudoers.d/you"
  ssh-keygen -q -t ed25519 -N '' -f "$work/id_ed25519"
  cp "$work/id_ed25519.pub" "$layer/etc/ssh/authorized_keys"
  echo 'AuthorizedKeysFile /etc/ssh/authorized_keys' >"$layer/etc/ssh/sshd_config.d/hosts.conf"
  echo "* $(cat "$bare/etc/ssh/ssh_host_ed25519_key.pub")" >"$layer/etc/ssh/ssh_known_hosts"
  # The quickest exchange: the default takes a third of a second for each connection.
  echo 'KexAlgorithms curve25519-sha256' >"$layer/etc/ssh/ssh_config.d/hosts.conf"
  printf '%s\n' 'User you' "IdentityFile $work/id_ed25519" 'IdentitiesOnly yes' "UserKnownHostsFile $layer/etc/ssh/ssh_known_hosts" \
    'BatchMode yes' 'KexAlgorithms curve25519-sha256' >"$work/ssh_config"
}

# Gives host $1 a network namespace with the address $2.
plug_in() {
  address[$1]=$2
  ip netns add "$1"
  ip link add "to-$1" type veth peer name eth0 netns "$1"
  ip link set "to-$1" master lan up
  # The same address on the link for the same address in the network, so that neighbours reach a host that took another's place.
  ip -n "$1" link set eth0 address "$(printf '02:00:00:00:00:%02x' "${2##*.}")" up
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set lo up
  ip neighbour flush all
}

# Boots fresh hosts, each given as NAME=ADDRESS. A host with the same name is destroyed first.
# The files of $work/release are in the user's home.
boot() {
  local one host disk
  for one in "$@"; do
    host=${one%=*}
    disk=$work/hosts/$host
    [ ! -d "$disk" ] || destroy "$host"
    address[$host]=${one#*=}
    mkdir -p "$disk"/{upper/etc,overlay,root,home/you/.ssh}
    echo "$host" >"$disk/upper/etc/hostname"
    mount -t overlay overlay -o "lowerdir=$work/layer:$bare,upperdir=$disk/upper,workdir=$disk/overlay" "$disk/root"
    echo "127.0.1.1 $host" >>"$disk/root/etc/hosts"
    # Homes of members must be on a real file system.
    cp -a "$bare/var/lib" "$disk/lib"
    useradd --root "$disk/root" --uid 1000 --shell /bin/bash --password '*' --no-create-home you
    cp "$work/id_ed25519" "$disk/home/you/.ssh/"
    chown -R 1000:1000 "$disk/home/you"
    chmod 0700 "$disk/home/you"
    [ ! -d "$work/release" ] || ln "$work"/release/* "$disk/home/you/"
  done
  power_on "${@%=*}"
}

# Starts these hosts from their disks, and waits until they are up.
power_on() {
  local host disk hierarchy
  for host in "$@"; do
    disk=$work/hosts/$host
    plug_in "$host" "${address[$host]}"
    (
      # Each systemd manages the control groups below the one that it is started in.
      for hierarchy in "${hierarchies[@]}"; do
        mkdir -p "$hierarchy/${work##*/}/$host"
        echo "$BASHPID" >"$hierarchy/${work##*/}/$host/cgroup.procs"
      done
      exec systemd-nspawn --quiet --boot --directory "$disk/root" --machine "$host" --register=no --keep-unit --link-journal=no --console=passive \
        --resolv-conf=off --timezone=off --capability=CAP_NET_ADMIN --network-namespace-path="/run/netns/$host" \
        --bind "$disk/lib:/var/lib" --bind "$disk/home:/home"
    ) >>"$log" 2>&1 &
    starter[$host]=$!
  done
  for host in "$@"; do wait_until "host $host is up" has_booted "$host"; done
}

has_booted() {
  first_process[$1]=$(pgrep -P "${starter[$1]}" -x systemd) && on "$1" 'systemctl is-active ssh multi-user.target | grep -cx active | grep -qx 2'
}

# Kills all processes of host $1, and keeps its disk.
kill_host() {
  local hierarchy
  kill -KILL "${first_process[$1]}"
  wait "${starter[$1]}" || true
  ip link delete "to-$1"
  ip netns delete "$1"
  for hierarchy in "${hierarchies[@]}"; do find "$hierarchy/${work##*/}/$1" -depth -type d -delete; done
  unset "first_process[$1]" "starter[$1]"
}

# Like kill_host, but the other hosts do not see its connections close.
power_off() {
  ip link set "to-$1" down
  kill_host "$1"
}

# Kills these hosts, and destroys their disks.
destroy() {
  local host
  for host in "$@"; do
    [ -z "${starter[$host]:-}" ] || kill_host "$host"
    umount --lazy "$work/hosts/$host/root"
    rm -rf --one-file-system "$work/hosts/$host"
  done
}

# Print where this machine sees the directories /var/lib and /home/you of host $1.
var_lib_of() { echo "$work/hosts/$1/lib"; }
user_home_of() { echo "$work/hosts/$1/home/you"; }

# Runs the shell commands $2 on host $1, as its user and in that user's home.
on() {
  nsenter --target "${first_process[$1]}" --mount --uts --ipc --net --pid --setuid 1000 --setgid 1000 \
    env -i -C /home/you HOME=/home/you USER=you SHELL=/bin/bash TERM=dumb LANG=C.UTF-8 PATH=/usr/local/bin:/usr/bin:/bin \
    RAFTKMS_USUAL_RPC_PORT=off bash -o pipefail -c "$2"
}

# Runs a command on a host, as root.
root_on() { # HOST COMMAND...
  nsenter --target "${first_process[$1]}" --mount --uts --ipc --net --pid \
    env -i HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin RAFTKMS_USUAL_RPC_PORT=off "${@:2}"
}

# Installs the file $2 of this machine as a command of host $1.
give_command() { on "$1" "sudo install /dev/stdin /usr/local/bin/${2##*/}" < <(cat "$2"); }

# Prints what each host has logged, except for the decisions on single votes.
show_journals() {
  local host
  for host in "${!first_process[@]}"; do
    say "---- journal of $host"
    on "$host" 'sudo journalctl --no-pager -q -u "raftkms*" -u cometbft' | grep -v DecisionLog | tail -n 400 | cut -c 1-300 || true
  done
}

# Saves the whole journal of each running host in $logs.
keep_journals() {
  local host
  for host in "${!first_process[@]}"; do root_on "$host" journalctl --no-pager -q -o short-precise >"$logs/$host.log" || true; done
}
