# shellcheck shell=bash
# The steps that install.sh and upgrade.sh run on a host, as root. They send this file over SSH, followed by a call of main and the
# step's input. Every step can be interrupted and repeated.
set -euo pipefail
shopt -s inherit_errexit

main() { # CLUSTER NAME STEP [ARGUMENT...]
  cluster=$1 name=$2 step=$3
  shift 2
  if [ "$name" = :relay ]; then
    unit=raftkms-relay home=/var/lib/raftkms-relay config=relay.toml last=relay.toml
  else
    unit=raftkms home=/var/lib/raftkms config=raftkms.toml last=data
  fi
  # Inside the home, because the home may be a separate volume.
  incoming=$home/.incoming-${name#:}
  notes=/run/raftkms-hosts
  export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
  cd /
  umask 022
  # A step runs to completion even if its connection is lost, and the next step waits for it.
  trap '' HUP PIPE
  [ -d /run/systemd/system ] || fail "systemd is not running on this host"
  mkdir -p "$notes"
  exec 9>"$notes/lock"
  flock -w 300 9 || fail "another install.sh or upgrade.sh is running on this host"
  "$@"
}

fail() {
  printf '%s: %s\n' "$(uname -n)" "$*" >&2
  exit 1
}

# Runs a command, and shows its output only if it fails.
quietly() {
  local said
  said=$("$@" 2>&1 </dev/null 9>&-) || fail "$* failed:"$'\n'"$said"
}

# The program that the service runs, whether it came from the package or from the tarball.
program() { systemctl show -p ExecStart --value "$unit" | sed -n 's/^{ path=\([^ ]*\) .*/\1/p'; }

raftkms() { runuser -u raftkms -- "$(program)" "$@" </dev/null 9>&-; }

version() { raftkms version | sed -n 1p; }

status() { raftkms cluster status -c "$home/$config" "$@"; }

# Prints HEALTHY, or why the cluster is not healthy; reads the output of `cluster status`, or its error.
health() {
  awk 'NR == 1 { line = $0 } NR == 3 && /^(NOT )?HEALTHY/ { line = $0 } END { print (line ~ /^HEALTHY/ ? "HEALTHY" : line) }'
}

# The text only gives the cause.
own_health() {
  if status --health >/dev/null 2>&1; then echo HEALTHY; else { status 2>&1 || true; } | health; fi
}

# Prints the line of health, followed by the whole status as text and as JSON.
health_and_status() {
  local said
  said=$(status)
  health <<<"$said"
  printf '%s\n' "$said"
  status --json
}

running() { systemctl -q is-active "$unit"; }

fail_with_log() {
  journalctl -u "$unit" -n 8 --no-pager -o cat >&2 || true
  fail "$* See journalctl -u $unit, and look up the RK code in docs/reference/messages.md."
}

# systemctl fails if the process exits before it answers, but only the log says why. The units set no time limit for a start.
launch() { # SECONDS SYSTEMCTL-ARGUMENT...
  (quietly timeout -v "$1" systemctl "${@:2}" "$unit") || fail_with_log "$unit did not start."
}

# ---- homes ----

# Prints the state of the home: empty, staged (copied, but cannot start), placed (can start), started,
# formed (Raft has begun), or occupied (anything else).
look() {
  if [ -e "$incoming/$last" ] && [ ! -e "$home/$last" ]; then
    echo staged
  elif [ ! -e "$home" ] || [ -z "$(others)" ]; then
    echo empty
  elif [ "$name" = :relay ]; then
    if [ ! -f "$home/$config" ]; then echo occupied; elif running; then echo started; else echo placed; fi
  elif ! grep -qsF "\"cluster\" : \"$cluster\"" "$home/data/identity.json" || ! grep -qF "\"member\" : \"$name\"" "$home/data/identity.json"; then
    echo occupied
  elif [ -e "$home/data/raft" ]; then
    echo formed
  elif [ "$(ls -A "$home/data")" != identity.json ]; then
    echo started
  else
    echo placed
  fi
}

# Lists the home's contents, except this member's copy. A directory that cannot be listed counts as not empty.
others() {
  find "$home/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -path "$incoming" ! -path "$incoming.partial" || echo unknown
}

require_authority() { # DIRECTORY FINGERPRINT
  local found
  # An editor may have saved the file as UTF-16, or with other line ends.
  found=$(tr -d '\000' <"$1/tls/ca.pem" | tr '\r' '\n' | sed -n '/-----END/,$d; /-----BEGIN/,${/-----BEGIN/!p}' | base64 -di |
    sha256sum | cut -c1-64 | tr a-f A-F | sed 's/../&:/g; s/:$//')
  [ "$found" = "$2" ] || fail "the CA's fingerprint in the home is $found, but hosts.txt has $2"
}

stage() { # SUM-OF-FILES FINGERPRINT; reads a tar archive of the home
  install -d -m 700 -o raftkms -g raftkms "$home"
  [ -z "$(others)" ] || fail "$home is not empty: $(others | xargs)"
  rm -rf "$incoming.partial"
  [ ! -e "$incoming" ] || { mv -T "$incoming" "$incoming.partial" && rm -rf "$incoming.partial"; }
  # A copy that fails a check contains the key, so delete it.
  trap 'rm -rf "$incoming.partial"' EXIT
  mkdir -m 700 "$incoming.partial"
  tar -C "$incoming.partial" --no-same-owner -xf -
  [ "$(cd "$incoming.partial" && find . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c1-64)" = "$1" ] ||
    fail "the copy of the home differs from the original"
  require_authority "$incoming.partial" "$2"
  chmod -R go= "$incoming.partial"
  chown -R raftkms:raftkms "$incoming.partial"
  if [ "$name" != :relay ]; then
    grep -qF "\"member\" : \"$name\"" "$incoming.partial/data/identity.json" || fail "this is not the home of member $name"
    quietly raftkms config check "$incoming.partial/$config"
  fi
  sync -f "$home"
  mv -T "$incoming.partial" "$incoming"
  sync -f "$home"
}

# Moves the staged files into the home. The entry that allows a start is moved last, and nothing is replaced.
place() { # FINGERPRINT
  local file said
  if [ "$(look)" = staged ]; then
    if [ -d "$incoming/tls" ]; then require_authority "$incoming" "$1"; else require_authority "$home" "$1"; fi
    while IFS= read -r -d '' file; do
      [ ! -e "$home/$file" ] || fail "$home/$file already exists"
      mv -nT "$incoming/$file" "$home/$file"
    done < <(find "$incoming" -mindepth 1 -maxdepth 1 ! -name "$last" -printf '%f\0' && printf '%s\0' "$last")
    sync -f "$home"
  fi
  [ ! -d "$incoming" ] || rmdir "$incoming"
  [ "$(look)" = placed ] || fail "$home is in an unexpected state: $(look)"
  require_authority "$home" "$1"
  [ "$name" != :relay ] || return 0
  said=$(raftkms doctor -c "$home/$config" 2>&1) || fail "raftkms doctor found:"$'\n'"$said"
}

start() {
  launch 300 enable --now
}

# Prints the first line of `cluster status`.
await_leader() { # SECONDS
  local deadline=$((SECONDS + $1)) said=''
  until said=$(status 2>&1) && grep -Eq '^[a-z0-9-]+ +leader' <<<"$said"; do
    case $(systemctl is-active "$unit") in
      failed | inactive) fail_with_log "$unit was started earlier and is now stopped; install.sh does not start it again." ;;
    esac
    [ "$SECONDS" -lt "$deadline" ] || fail "no leader after $1 s; are the members' ports open to each other?"$'\n'"${said%%$'\n'*}"
    sleep 0.5
  done
  printf '%s\n' "${said%%$'\n'*}"
}

# Prints the options of `relay init`.
invite_relay() { # RELAY
  raftkms cluster relay invite "$1" -c "$home/$config" | grep -oE -- '--(member|ca-fingerprint) [^ ]+' | tr -d "'" | paste -s -d ' '
}

# Prints the fingerprint of the relay's key, or nothing if the home belongs to another relay or has a certificate from the CA.
init_relay() { # RELAY OPTIONS
  local options
  if [ "$(look)" = empty ]; then
    install -d -m 700 -o raftkms -g raftkms "$home"
    read -r -a options <<<"$2"
    quietly raftkms relay init "$1" "${options[@]}" --out "$home"
  fi
  raftkms config check "$home/$config" | sed -n "s/.*relay admit $1 --fingerprint \([0-9a-f]*\).*/\1/p"
}

admit_relay() { quietly raftkms cluster relay admit "$1" --fingerprint "$2" -c "$home/$config"; } # RELAY FINGERPRINT

invocation() { systemctl show -p InvocationID --value "$unit"; }

# ---- programs ----

# Prepares the service for a raftkms that is already installed, and prints its version.
existing_program() {
  if [ -z "$(program)" ]; then
    [ -x /opt/raftkms/bin/raftkms ] || fail "raftkms is not installed: specify a .deb or .tar.gz"
    install -m 644 "/opt/raftkms/deploy/systemd/$unit.service" /etc/systemd/system/
    exclude_from_needrestart
    systemctl daemon-reload
  fi
  getent passwd raftkms >/dev/null || useradd --system --user-group --home-dir "$home" --no-create-home --shell /usr/sbin/nologin raftkms
  version
}

# Once a member or relay has run on this host, only upgrade.sh may change the program.
first_program() { # deb|tarball SUM; reads the package
  if [ ! -e /var/lib/raftkms/data/run.json ] && ! systemctl -q is-active raftkms raftkms-relay; then
    require_own_units
    install_package "$@"
  fi
  existing_program
}

# A unit in /etc is replaced together with the program, and would hide the package's unit. So it must be the tarball's original.
require_own_units() {
  local file
  for file in raftkms.service raftkms-relay.service; do
    [ ! -e "/etc/systemd/system/$file" ] || cmp -s "/etc/systemd/system/$file" "/opt/raftkms/deploy/systemd/$file" ||
      cmp -s "/etc/systemd/system/$file" "/opt/raftkms.previous/deploy/systemd/$file" ||
      fail "/etc/systemd/system/$file differs from the original in /opt/raftkms/deploy/systemd. Move your changes to a drop-in (systemctl edit), and copy the original back."
  done
  [ ! -e /opt/raftkms ] || [ -h /opt/raftkms ] || fail "/opt/raftkms is a directory; move it to /opt/raftkms-1 and make /opt/raftkms a link to that directory"
}

install_package() { # deb|tarball SUM; reads the package
  local file place=/opt/raftkms-${2:0:12}
  download=$(mktemp -d /var/tmp/raftkms.XXXXXX)
  trap 'rm -rf "$download"' EXIT
  cat >"$download/raftkms.$1"
  [ "$(sha256sum <"$download/raftkms.$1" | cut -c1-64)" = "$2" ] || fail "the package was damaged in transit: its checksum does not match"
  if [ "$1" = deb ]; then
    [ "$(dpkg-deb -f "$download/raftkms.deb" Package)" = raftkms ] || fail "the file is not a raftkms package"
    install_dependencies "$download/raftkms.deb"
    if replaces_running_member; then
      # Not in /var/tmp, which may be mounted noexec.
      trap 'rm -rf "$download" /usr/lib/raftkms.partial' EXIT
      rm -rf /usr/lib/raftkms.partial
      quietly dpkg-deb -x "$download/raftkms.deb" /usr/lib/raftkms.partial
      check_home /usr/lib/raftkms.partial/usr/bin/raftkms
      rm -rf /usr/lib/raftkms.partial
    fi
    note_change
    quietly dpkg --force-confold -i "$download/raftkms.deb"
    rm -f /etc/systemd/system/raftkms{,-relay}.service
    [ "$(readlink /usr/local/bin/raftkms)" != /opt/raftkms/bin/raftkms ] || rm /usr/local/bin/raftkms
  else
    if [ ! -d "$place" ]; then
      rm -rf "$place.partial"
      mkdir "$place.partial"
      trap 'rm -rf "$download" "$place.partial"' EXIT
      quietly tar -C "$place.partial" --strip-components=1 --no-same-owner -xzf "$download/raftkms.tarball"
      quietly "$place.partial/bin/raftkms" version
      quietly ls "$place.partial"/deploy/systemd/raftkms{,-relay}.service
      sync -f "$place.partial"
      mv -T "$place.partial" "$place"
    else
      # The Java that it ran on may have been removed since.
      quietly "$place/bin/raftkms" version
    fi
    if replaces_running_member; then check_home "$place/bin/raftkms"; fi
    # Only the portable release has a class archive, and it also works without one.
    [ ! -x "$place/bin/prepare" ] || "$place/bin/prepare" >/dev/null </dev/null 9>&- || true
    note_change
    if [ -h /opt/raftkms ] && [ "$(readlink /opt/raftkms)" != "${place##*/}" ]; then
      link "$(readlink /opt/raftkms)" /opt/raftkms.previous
    fi
    link "${place##*/}" /opt/raftkms
    link /opt/raftkms/bin/raftkms /usr/local/bin/raftkms
    # On Red Hat, sudo does not search /usr/local/bin. A package's file stays, and /usr may be read-only.
    [ -e /usr/bin/raftkms ] || [ ! -w /usr/bin ] || link /opt/raftkms/bin/raftkms /usr/bin/raftkms
    exclude_from_needrestart
    for file in raftkms.service raftkms-relay.service; do
      install -m 644 "$place/deploy/systemd/$file" "/etc/systemd/system/$file.new"
      mv -T "/etc/systemd/system/$file.new" "/etc/systemd/system/$file"
    done
  fi
  systemctl daemon-reload
  # The link that starts a service at boot names the unit's file, which may have moved.
  for file in raftkms.service raftkms-relay.service; do
    [ ! -h "/etc/systemd/system/multi-user.target.wants/$file" ] ||
      link "$(systemctl show -p FragmentPath --value "$file")" "/etc/systemd/system/multi-user.target.wants/$file"
  done
  rm -rf "$download"
  trap - EXIT
}

# A member that is down has nothing to lose, so nothing blocks its rollback.
replaces_running_member() { [ "$step" = upgrade ] && [ "$name" != :relay ] && running; }

# A new version can be stricter than the running one. It checks the home before it is installed, so the old version can also start again.
check_home() { # PROGRAM
  local said codes device_faults='RK-1210|RK-1206'
  said=$(runuser -u raftkms -- "$1" config check "$home/$config" 2>&1 </dev/null 9>&-) && return
  # A key's device may answer only to the service, which has the unit's variables and groups. The cluster's health covers the keys.
  codes=$(grep -oE 'RK-[0-9]{4}' <<<"$said") && ! grep -qvxE "$device_faults" <<<"$codes" && return
  fail "The new version refuses $home, so it was not installed. The member keeps running."$'\n'"$said"
}

# Installs the package's missing dependencies, such as Java. needrestart must not restart a member or a validator node meanwhile.
install_dependencies() { # DEB
  local needed
  needed=$(dpkg-deb -f "$1" Pre-Depends)
  if [ -z "$needed" ] || dpkg --no-act -i "$1" >/dev/null 2>&1; then return; fi
  # A new host has no package lists. If a source fails here, the next command says whether that matters.
  apt-get update >/dev/null 2>&1 </dev/null 9>&- || true
  DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 quietly apt-get satisfy -y --no-remove --no-install-recommends "$needed"
}

# The copy has a different name from the package's file, which a purge deletes.
exclude_from_needrestart() {
  install -D -m 644 /opt/raftkms/deploy/needrestart/raftkms.conf /etc/needrestart/conf.d/raftkms-tarball.conf
}

# From here on the service runs an outdated program until it is restarted.
note_change() {
  [ "$step" != upgrade ] || touch "$notes/$unit.unfinished"
  rm -f "$notes/$unit.done"
}

link() { ln -sfn "$1" "$2.new" && mv -T "$2.new" "$2"; }

# ---- upgrades ----

# Prints done (the running service was started with this package), unfinished (an upgrade here did not complete), or due.
progress() { # deb|tarball SUM
  case $name/$(look) in
    */formed | :relay/started | :relay/placed) ;;
    *) fail "$home is not the home of ${name#:} in cluster $cluster, or it has never run" ;;
  esac
  require_own_units
  [ "$1" != deb ] || command -v dpkg >/dev/null || fail "this host has no dpkg: use the tarball"
  if [ -e "$notes/$unit.unfinished" ] && { ! running || { [ "$name" != :relay ] && [ "$(own_health)" != HEALTHY ]; }; }; then
    echo unfinished
  elif ! running; then
    fail "$unit is not running. Find out why, and start it before you upgrade."
  elif [ "$(cat "$notes/$unit.done" 2>/dev/null)" = "$2 $(invocation)" ]; then
    echo 'done'
  else
    echo due
  fi
}

# Restarts the relay only if it cannot be updated, because its nodes get no signatures during a restart.
update_relay() {
  local said code=0 needs_restart=RK-1714
  if running; then
    said=$("$(program)" relay update -c "$home/$config" 2>&1 </dev/null 9>&-) || code=$?
    [ "$code" -ne 0 ] || return 0
    if running && [[ $said != *"$needs_restart"* ]]; then
      fail "The package is installed, but the update of the relay failed. The relay was not restarted."$'\n'"$said"
    fi
  fi
  launch 300 restart
  echo "$(uname -n): the relay could not be updated in place, so it was restarted" >&2 || true
}

# A process uses only the AOT cache that exists at its start. Fails if there is nothing to wait for. A repair or a rollback does not wait.
await_training() {
  local deadline=$((SECONDS + 600))
  running && systemctl -q is-active raftkms-training && [[ $name = :relay || $(own_health) = HEALTHY ]] || return
  echo "$(uname -n): waiting a few minutes for the training run. To skip it, run there: systemctl stop raftkms-training" >&2 || true
  while running && systemctl -q is-active raftkms-training && [ "$SECONDS" -lt "$deadline" ]; do sleep 1; done
}

# Prints the version. After a wait, it prints "waited" instead, and upgrade.sh checks the cluster again before it calls run_new_program.
upgrade() { # deb|tarball SUM SECONDS; reads the package
  local code
  code=$(systemctl show -p ExecMainStatus --value "$unit")
  install_package "$1" "$2"
  if ! running && [ "$code" -ge 20 ] && [ "$code" -le 29 ]; then
    fail_with_log "The package is installed, but $unit was not restarted, because it had refused to run for safety (exit code $code)."
  fi
  if await_training; then echo waited; else run_new_program "$2" "$3"; fi
}

run_new_program() { # SUM SECONDS; prints the version
  local deadline
  if [ "$name" = :relay ]; then
    update_relay
  else
    launch "$2" restart
    deadline=$((SECONDS + $2))
    until [ "$(own_health)" = HEALTHY ]; do
      [ "$(systemctl is-active "$unit")" != failed ] || fail_with_log "$unit has exited."
      [ "$SECONDS" -lt "$deadline" ] || fail_with_log "The member is not healthy after $2 s: $(own_health)."
      sleep 0.5
    done
  fi
  echo "$1 $(invocation)" >"$notes/$unit.done"
  rm "$notes/$unit.unfinished"
  version
}
