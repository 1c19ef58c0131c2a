#!/bin/sh
# The commands that run inside a member's pod: the init container, the member, its probes, its preStop hook, joining
# with an invitation, applying notify.toml, and the two steps of first-start.
# A pod never fills an empty volume automatically, because the volume may be the replacement for a lost volume.
set -eu
umask 077
volume=/var/lib/raftkms
home=$volume/home
staged=$volume/staged
joined=$volume/joined
original=/original/home.tar
notify_secret=/notify/notify.toml
# This file exists if the preStop hook drained the member. An operator's drain does not create it.
drained=$volume/drained-for-stop
# /tmp outlives a container, but not its pod.
refused=/tmp/refused
awaits_fix=/tmp/awaits-fix
program=/opt/raftkms/bin/raftkms
probe=/opt/raftkms/bin/probe

fail() {
  echo "$*" >&2
  exit 1
}

cluster() { "$program" cluster "$@" -c "$home/raftkms.toml"; }

# A command starts a JVM, which is too costly for a probe.
ask() (cd "$home" && exec "$probe" "$1") # ROUTE

# Reads identity.json from standard input, and prints one field.
field() { sed -n "s/^ *\"$1\" : \"\(.*\)\",\$/\1/p"; }

# Kubernetes can give the group access to all files when it mounts a volume, and raftkms refuses a key that others can read.
make_private() { find "$1" ! -type l -perm /077 -exec chmod go= {} +; }

# The link keeps the tokens off the volume, and follows changes of the Secret. raftkms accepts the mounted file, because
# only the pod's group can read it.
link_notify() {
  link=$home/notify.toml
  if [ ! -f "$notify_secret" ]; then
    [ "$(readlink "$link")" != "$notify_secret" ] || rm "$link"
  elif [ -e "$link" ] && [ ! -L "$link" ]; then
    echo "The Secret's notify.toml is ignored, because $link exists. Delete that file to use the Secret." >&2
  elif [ "$(readlink "$link")" != "$notify_secret" ]; then
    ln -sfT "$notify_secret" "$link"
  fi
}

await_home() {
  trap 'exit 143' TERM
  [ ! -d "$home" ] || return 0
  echo "The volume of $POD has no home. If this member has never started, invite it (docs/containers.md). If its home is in the Secret raftkms-homes, run: first-start $POD."
  echo "If the member has started before, its volume was lost, and you must replace the member (docs/containers.md). Never start the member from its original home again."
  while [ ! -d "$home" ]; do sleep 1; done
  sync -f "$volume"
  # If this container exited now, it would kill the command that created the home, and first-start would have to run
  # again.
  sleep 2
}

# Creates the home from the invitation on standard input. The home appears only when it is complete, because the member
# starts at once.
join_cluster() {
  [ ! -e "$home" ] || fail "$POD has a home already"
  rm -rf "$joined"
  report=$("$program" join --home "$joined")
  sync -f "$volume"
  mv -T "$joined" "$home"
  sync -f "$volume"
  echo "$report" | grep '^Host fingerprint' || true
  echo "$POD starts as member $(field member <"$home/data/identity.json")"
}

# Prints NAME.NONCE of the home in the Secret.
identity() {
  [ -f "$original" ] || fail "the Secret raftkms-homes had no $POD.tar when this pod was created. Add the file to the Secret, and delete the pod"
  text=$(tar -xOf "$original" ./data/identity.json) || fail "$POD.tar is not a member's home; create it with: tar -C HOME -cf $POD.tar ."
  echo "$(echo "$text" | field member).$(echo "$text" | field nonce)"
}

# Copies the original home to a staging directory on the volume. No member starts from that directory.
stage() {
  [ ! -e "$home" ] || fail "$POD has a home already"
  rm -rf "$staged.partial"
  [ ! -e "$staged" ] || { mv -T "$staged" "$staged.partial" && rm -rf "$staged.partial"; }
  trap 'rm -rf "$staged.partial"' EXIT
  mkdir "$staged.partial"
  tar -C "$staged.partial" -xf "$original"
  make_private "$staged.partial"
  [ "$(ls -A "$staged.partial/data")" = identity.json ] || fail "$POD.tar is a copy of a member that has started. Never restore a member: replace it."
  "$program" config check "$staged.partial/raftkms.toml" >/dev/null
  name=$(field member <"$staged.partial/data/identity.json")
  # The program prints the settings in one form, however an editor has saved the file.
  host=$("$program" config show -c "$staged.partial/raftkms.toml" | sed -n "/^name = \"$name\"/,/^host = /s/^host = \"\([^\"]*\)\".*/\1/p")
  [ "${host%%.*}" = "$POD" ] || fail "$POD.tar is the home of member $name, whose host is $host"
  sync -f "$volume"
  mv -T "$staged.partial" "$staged"
  sync -f "$volume"
}

place() { # NAME.NONCE
  [ ! -d "$home" ] || return 0
  if [ ! -d "$staged" ] || [ "$(field nonce <"$staged/data/identity.json")" != "${1#*.}" ]; then
    fail "Refused: member ${1%.*} has started before, and this volume does not have its data." \
      "If the wrong volume is mounted, mount the right one. Otherwise replace the member under a new name: docs/containers.md."
  fi
  mv -T "$staged" "$home"
  sync -f "$volume"
}

run() {
  pause=10
  while [ ! -e "$refused" ]; do
    make_private "$home"
    # A full disk must not keep the member from starting.
    link_notify || true
    tried=$(fingerprint)
    supervise
    case $code in
      1[0-9]) await_fix ;;
      2[0-9]) echo "$code" >"$refused" ;;
      # The disk is full, and the next start waits for space. Kubernetes would delay a restart by up to five minutes.
      33) trap 'exit 0' TERM && sleep 5 ;;
      *) exit "$code" ;;
    esac
  done
  # Kubernetes restarts every container that exits. A restart would hide a failed disk, or repeat a refused start. So
  # this container keeps running without being ready, and you can read its log and use `kubectl exec`.
  echo "The member refused for safety (exit code $(cat "$refused")), and is not started again in this pod. Look up its RK code in docs/reference/messages.md." >&2
  trap 'exit 0' TERM
  while :; do sleep 1; done
}

# Changes whenever a file that an operator may edit changes.
fingerprint() { find "$home" -path "$home/data" -prune -o -type f -printf '%p %C@\n' 2>/dev/null | cksum; }

# Keeps the container open to `kubectl exec` until a file changes. The cause may be outside the home, such as a wrong clock, so the
# wait also ends after a back-off similar to Kubernetes' own.
await_fix() {
  trap 'exit 0' TERM
  touch "$awaits_fix"
  echo "The member cannot start (exit code $code). Fix the error above with kubectl exec." \
    "The next attempt is in $pause s, or when a file in $home changes." >&2
  waited=0
  while [ "$waited" -lt "$pause" ] && [ "$(fingerprint)" = "$tried" ]; do
    sleep 1
    waited=$((waited + 1))
  done
  pause=$((pause < 150 ? pause * 2 : 300))
}

# Runs the member until it exits, and sets code.
supervise() {
  rm -f "$awaits_fix"
  # shellcheck disable=SC3045 # dash has it; a core dump would contain the key
  ulimit -c 0
  "$program" start -c "$home/raftkms.toml" &
  member=$!
  trap 'kill "$member" 2>/dev/null && wait "$member"; exit "$?"' TERM
  # Do not wait until the cluster is ready. If all members were drained, they would elect no leader.
  while [ -e "$drained" ] && kill -0 "$member" 2>/dev/null; do
    if { alive && cluster undrain; } >/dev/null 2>&1; then rm "$drained"; else sleep 0.5; fi
  done
  code=0
  wait "$member" || code=$?
}

# An error in raftkms.toml (exit code 10) does not fail this probe, because a restart would stop a member that is signing.
alive() {
  if [ -e "$refused" ] || [ -e "$awaits_fix" ]; then return; fi
  ask /api/status || awaits_space
}

awaits_space() { ask /readyz 2>&1 | grep -q RK-3602; }

# Updates and evictions wait for this probe. It passes if the cluster is healthy, the member's keys work, its shares
# match, and it has caught up since it started. The state of a single chain does not count.
ready() {
  [ ! -e "$refused" ] || fail "the member refused for safety: see its log"
  [ ! -e "$awaits_fix" ] || fail "the member cannot start: see its log"
  ask /healthz/member
}

drain() {
  if [ -e "$refused" ] || [ -e "$awaits_fix" ] || [ -e "$home/data/drained" ]; then return; fi
  touch "$drained"
  # Kubernetes stops the pod even if the drain is refused, so drain the member even if its share is needed.
  # On a busy machine, the first transfer of leadership can fail (exit code 32). The member stops even if all attempts
  # fail. They share 21 s, because the start of a JVM can take a large part of that time.
  deadline=$(($(date +%s) + 21))
  for _ in 1 2 3; do
    left=$((deadline - $(date +%s)))
    code=0
    timeout "$((left > 1 ? left : 1))" "$program" cluster drain --allow-outage -c "$home/raftkms.toml" || code=$?
    [ "$code" -eq 32 ] || break
  done
  return "$code"
}

case ${1:-} in
  await-home) await_home ;;
  join) join_cluster ;;
  identity | stage | run | alive | ready | drain) "$1" ;;
  place) place "$2" ;;
  notify) link_notify && "$program" reload -c "$home/raftkms.toml" ;;
  *) fail "usage: member.sh await-home | join | identity | stage | place NAME.NONCE | run | alive | ready | drain | notify" ;;
esac
