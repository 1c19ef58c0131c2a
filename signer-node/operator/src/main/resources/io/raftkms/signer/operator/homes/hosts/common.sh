# shellcheck shell=bash
# Sourced by install.sh and upgrade.sh: reads their options and hosts.txt, and runs on-host.sh on a host over SSH.
# shellcheck disable=SC2034 # the two scripts read these variables
set -euo pipefail
export LC_ALL=C

say() { printf '%s\n' "$*"; }
fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}
usage() { sed -n '2,/^$/s/^# \{0,1\}//p' "$0"; }
wrong_usage() {
  printf 'error: %s\n\n%s\n' "$*" "$(usage)" >&2
  exit 2
}

package='' check='' patience=120 changes=0 new_relays=()
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage && exit ;;
    --check) check=yes ;;
    --wait)
      [[ ${2:-} =~ ^[1-9][0-9]{0,5}$ ]] || wrong_usage "--wait takes a number of seconds"
      patience=$2 && shift
      ;;
    --relay)
      [[ ${2:-} =~ ^[^-[:space:]#][^[:space:]]*$ ]] || wrong_usage "--relay takes a host, as you would give it to ssh"
      new_relays+=("$2") && shift
      ;;
    -*) wrong_usage "unknown option $1" ;;
    *)
      [ -z "$package" ] || wrong_usage "give one package, not $package and $1"
      [[ -f $1 && -r $1 ]] || wrong_usage "cannot read the package $1"
      package=$(realpath -s -- "$1")
      ;;
  esac
  shift
done
case $package in
  '') ;;
  *.deb) kind=deb ;;
  *.tar.gz) kind=tarball ;;
  *) wrong_usage "$package is neither a .deb nor a .tar.gz" ;;
esac
[ -z "$package" ] || package_sum=$(sha256sum <"$package" | cut -c1-64)

cd "$(dirname "${BASH_SOURCE[0]}")"
[ -r hosts.txt ] || fail "cannot read $PWD/hosts.txt"
# Only this process holds the lock: an ssh that stays in the background must not inherit it.
exec 9<.
flock -n 9 || fail "install.sh or upgrade.sh is already running in $PWD"

# Prints hosts.txt as plain text, whichever encoding and line ends an editor has given it.
hosts_text() {
  case $(head -c 2 hosts.txt | tr -d '\000') in
    $'\xff\xfe' | $'\xfe\xff') iconv -f UTF-16 -t UTF-8 hosts.txt ;;
    *) tr -d '\000' <hosts.txt ;;
  esac | sed $'s/\xef\xbb\xbf//g; s/\xc2\xa0/ /g; s/\r$//' | tr '\r' '\n'
}
listed=$(hosts_text) || fail "hosts.txt is not UTF-8 or UTF-16 text"

cluster='' fingerprint='' members=() relays=()
declare -A host_of=() member_on=()
while read -r word first second rest; do
  case $word in
    '' | '#'*) ;;
    cluster) cluster=$first ;;
    ca) fingerprint=$first ;;
    relay)
      [[ $first = [^-]* && -z $second ]] || fail "hosts.txt: expected 'relay HOST', found: $word $first $second $rest"
      relays+=("$first")
      ;;
    member)
      [[ $first =~ ^[a-z0-9-]{1,32}$ && $second = [^-]* && -z $rest ]] ||
        fail "hosts.txt: expected 'member NAME HOST', found: $word $first $second $rest"
      [ -z "${host_of[$first]:-}" ] || fail "hosts.txt names member $first twice"
      [ -z "${member_on[$second]:-}" ] ||
        fail "hosts.txt lists members ${member_on[$second]} and $first on $second: these scripts support only one member per host"
      members+=("$first")
      host_of[$first]=$second
      member_on[$second]=$first
      ;;
    *) fail "hosts.txt: a line must begin with cluster, ca, member or relay, not with $word" ;;
  esac
done < <(printf '%s\n' "$listed")
[[ -n $cluster && -n $fingerprint && ${#members[@]} -gt 0 ]] || fail "hosts.txt must contain a cluster line, a ca line and at least one member line"
for host in "${new_relays[@]}"; do
  [[ " ${relays[*]} " = *" $host "* ]] || relays+=("$host")
done

# Adds the host of a relay to hosts.txt, so that the next upgrade includes it.
remember_relay() {
  local text
  text=$(hosts_text)
  printf '%s\n' "$text" | awk -v host="$1" '$1 == "relay" && $2 == host { found = 1 } END { exit !found }' && return
  # The new line must have the encoding of the others.
  printf '%s\n' "$text" | cmp -s - hosts.txt || printf '%s\n' "$text" >hosts.txt
  printf '\nrelay %s\n' "$1" >>hosts.txt
}

# feed HOST NAME STEP [ARGUMENT...]: runs a step of on-host.sh as root there, for a member or for ":relay". The step reads this
# function's input. The call is in braces, so that the host does not run a truncated script.
feed() {
  local host=$1
  shift
  # shellcheck disable=SC2086,SC2016 # RAFTKMS_SSH is words; the host expands the command
  { cat on-host.sh && printf '{ main%s; exit; }\n' "$(printf ' %q' "$cluster" "$@")" && { cat || true; }; } 9<&- |
    ${RAFTKMS_SSH:-ssh} -T -o ConnectTimeout=15 -o ServerAliveInterval=15 -- "$host" \
      'sh -c '\''if [ "$(id -u)" = 0 ]; then exec bash -s; else exec sudo -n bash -s; fi'\' 9<&-
  return "${PIPESTATUS[1]}"
}

# Like feed, for a step without input.
ask() { feed "$@" </dev/null; }

changed() {
  changes=$((changes + 1))
  say "$*"
}

# Prints the last line, which the Ansible role reads.
finish() { say "$changes ${check:+planned }changes. $*"; }
