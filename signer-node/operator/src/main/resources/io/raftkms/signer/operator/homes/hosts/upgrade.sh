#!/usr/bin/env bash
# Usage: upgrade.sh [--relay HOST]... [--check] [--wait SECONDS] PACKAGE
#
# Install a .deb or .tar.gz of raftkms on the hosts in hosts.txt, and restart raftkms on one host at a time: first the followers,
# then the leader. Before and after each member's restart, the script waits until the cluster is HEALTHY,
# no member is behind, and there is no WARNING about a member's key.
# On each running member's host, the new version first runs `raftkms config check`. If that fails, the member keeps its old version.
# If a host trains its AOT caches, the script waits for up to ten minutes, so that the new process can use them.
# The relays come last. They keep serving during `raftkms relay update`, and are restarted only where that command advises it.
# A halted, paused or prepared chain does not block the upgrade.
# If the cluster needs a member for every signature, as with 2 of 2 shares, the script warns you and still restarts that member.
# The script does not change any home directory. After an interruption, run the same command again.
# To roll back, run it with the old package.
# Each tarball is unpacked into a new directory under /opt. Delete old directories yourself.
#
#   --relay HOST     also upgrade the relay on this host, and add it to hosts.txt
#   --check          check the hosts and show the planned changes
#   --wait SECONDS   wait this long for the cluster at each step (default: 120)
#
# You must be root on the hosts, or have sudo without a password.
# To change the ssh command, set RAFTKMS_SSH, for example RAFTKMS_SSH='ssh -l admin'.
# Exit codes: 0 all hosts run the package; 1 refused or failed; 2 invalid arguments.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
[ -n "$package" ] || wrong_usage "specify the package to install"

# Sets status to the leader's health and `cluster status`, json to that status as JSON, and leader to its name. Only the leader knows BEHIND.
leader=''
ask_leader() {
  local name
  for name in $leader "${members[@]}"; do
    status=$(ask "${host_of[$name]}" "$name" health_and_status 2>/dev/null) || continue
    json=$(sed -n '/^{$/,$p' <<<"$status")
    status=$(sed '/^{$/,$d' <<<"$status")
    if [[ $'\n'$(table) = *$'\n'"$name leader"* ]]; then
      leader=$name
      return
    fi
  done
  return 1
}

# The rows of members and relays: NAME ROLE ADDRESS HEARD BEHIND VERSION, with single spaces.
table() {
  awk '/^MEMBER / { inside = 1 } /^$/ { inside = 0 }
    inside && ($1 ~ /^relay:/ || $($2 == "no" ? 4 : 3) ~ /:[0-9]+$/) { $1 = $1; print }' <<<"$status"
}

# Prints a field of an object at the top level of json. A list of names becomes words.
value() { # OBJECT FIELD
  sed -n "/^  \"$1\" : {\$/,/^  }/s/^    \"$2\" : //p" <<<"$json" | tr -d '][",' | xargs
}

# Sets trouble if the cluster is not healthy, or a member lacks a key or share. The text only explains the trouble.
examine_keys() { # a member that may be unreachable
  local name
  trouble=$(head -n 1 <<<"$status")
  if [ "$(value health healthy)" != true ]; then
    [ "$trouble" != HEALTHY ] || trouble='the cluster is not healthy'
    return
  fi
  trouble=
  # Without a spare share, the others cannot sign before that member is back.
  [[ -z $1 || $(value key_gaps too_few_shares) = false ]] || return 0
  for name in $(value key_gaps cannot_sign) $(value key_gaps mistyped_chain); do
    [ "$name" != "$1" ] || continue
    trouble=$(grep -E -m 1 "^WARNING: member ${name}[ :].*(cannot sign|no key)" <<<"$status" || echo "member $name lacks a key or share")
    return
  done
}

# Prints the members that signing needs: needed_now or needed_always.
needed() { value tolerance "$1" | sed 's/ /, /g'; } # FIELD

# Sets trouble to the reason why a restart is unsafe. A member under load is often one entry behind, so it is enough that each member
# was seen with BEHIND 0 during this wait.
examine() { # a member that may be unreachable
  local name role row
  trouble='no member answers as the leader'
  ask_leader || return 0
  examine_keys "$1"
  [ -z "$trouble" ] || return 0
  while read -r name role row; do
    [[ $name != relay:* && $name != "$1" ]] || continue
    [ -n "${host_of[$name]:-}" ] || fail "member $name is not in hosts.txt: add the line 'member $name HOST'"
    if [[ $role = leader* || $row =~ \ 0\ [^\ ]+$ ]]; then
      caught_up[$name]=yes
    elif [[ $role = no || -z ${caught_up[$name]:-} ]]; then
      caught_up[$name]=
      # An unreachable member is the more likely cause.
      [[ -n $trouble && $role != no ]] || trouble="member $name is unreachable or behind: $name $role $row"
    fi
  done < <(table)
  if [[ -z $trouble && -z $1 && -n $(needed needed_now) ]]; then
    trouble=$(sed -n 's/^tolerance: //p' <<<"$status" | grep . || echo 'no member may fail')
  fi
  for name in "${members[@]}"; do
    [[ $'\n'$(table) = *$'\n'"$name "* ]] || fail "hosts.txt lists $name, which is no longer a member: remove its line"
  done
}

await_cluster() { # a member that may be unreachable
  local deadline=$((SECONDS + patience))
  local -A caught_up=()
  while examine "${1:-}" && [ -n "$trouble" ]; do
    [ "$SECONDS" -lt "$deadline" ] || fail "after $patience s: $trouble. No further host was changed."
    sleep 1
  done
}

# A member that an earlier run left down comes first: the cluster cannot be healthy until that member is back.
first='' waiting=()
for name in "${members[@]}"; do
  found=$(ask "${host_of[$name]}" "$name" progress "$kind" "$package_sum") || fail "member $name on ${host_of[$name]} cannot be upgraded. Nothing was changed."
  case $found in
    done) say "member $name already runs this package" ;;
    due) waiting+=("$name") ;;
    unfinished) if [ -z "$first" ]; then first=$name; else waiting+=("$name"); fi ;;
    *) fail "${host_of[$name]} gave an unexpected answer; does its login shell print something? $found" ;;
  esac
done
for host in "${relays[@]}"; do
  ask "$host" :relay progress "$kind" "$package_sum" >/dev/null || fail "the relay on $host cannot be upgraded. Nothing was changed."
done
[ ${#members[@]} -ge 3 ] || say "With fewer than three members, nothing is signed during a restart."

upgrade() { # HOST NAME TITLE
  local version failure="$3 was not upgraded, and no further host was changed. Fix the error and run the same command again, or roll back: $0 OLD-PACKAGE"
  if [ -n "$check" ]; then
    changed "would upgrade $3"
    return
  fi
  version=$(feed "$1" "$2" upgrade "$kind" "$package_sum" "$patience" <"$package") || fail "$failure"
  if [ "$version" = waited ]; then
    await_cluster
    version=$(ask "$1" "$2" run_new_program "$package_sum" "$patience") || fail "$failure"
  fi
  if [ "$2" = :relay ]; then changed "$3: updated, $version"; else changed "$3: restarted, $version"; fi
}

await_cluster "$first"
needed=$(needed needed_always)
if [[ -n $needed && ${#members[@]} -ge 3 ]]; then
  say "The cluster has no spare key or share, so signing pauses during the restart of: $needed."
fi
if [ -n "$first" ]; then
  upgrade "${host_of[$first]}" "$first" "member $first on ${host_of[$first]}"
  [ -n "$check" ] || await_cluster
fi
while [ ${#waiting[@]} -gt 0 ]; do
  # The leader comes last, so that leadership moves once.
  [ "${waiting[0]}" != "$leader" ] || waiting=("${waiting[@]:1}" "$leader")
  name=${waiting[0]}
  waiting=("${waiting[@]:1}")
  upgrade "${host_of[$name]}" "$name" "member $name on ${host_of[$name]}"
  [ -n "$check" ] || await_cluster
done
for host in "${relays[@]}"; do
  [ "$(ask "$host" :relay progress "$kind" "$package_sum")" = 'done' ] || upgrade "$host" :relay "relay on $host"
  [ -n "$check" ] || remember_relay "$host"
done
if [ ${#relays[@]} -eq 0 ] && [[ $(table) = *relay:* ]]; then
  say "The cluster has a relay that is not in hosts.txt. To upgrade it, run: $0 --relay HOST PACKAGE"
fi
finish "HEALTHY, and no member is behind."
