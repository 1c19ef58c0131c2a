#!/usr/bin/env bash
# Usage: notify.sh CLUSTER-DIRECTORY [--check] <notify.toml
#
# Write notify.toml into the home of each member in hosts.txt, and reload the members whose file has changed.
# The text contains tokens, so it travels only on standard input.

# shellcheck disable=SC2154 # common.sh and on-host.sh set the variables
set -euo pipefail
directory=$1
shift
text=$(cat)
# shellcheck source=/dev/null
. "$directory/common.sh"

# Runs on the host, as a step of on-host.sh. Prints "changed" if the file differs. The member's user does the writing,
# because that user controls the links in the home.
write_notify() { # [yes, to check only]
  local file=$home/notify.toml text said
  text=$(cat)
  as_member() { runuser -u raftkms -- "$@" 9>&-; }
  if [ "$(stat -c '%a %U' "$file" 2>/dev/null)" = '600 raftkms' ] && printf '%s\n' "$text" | as_member cmp -s - "$file"; then return; fi
  if [ -z "$1" ]; then
    [ -f "$home/$config" ] || fail "$home has no member"
    as_member rm -f "$file.new" "$file.old"
    printf '%s\n' "$text" | (umask 077 && as_member dd of="$file.new" conv=fsync status=none)
    [ ! -e "$file" ] || as_member mv -T "$file" "$file.old"
    as_member mv -T "$file.new" "$file"
    # A start with an invalid file would send no messages, so a refused file does not stay.
    if systemctl -q is-active "$unit" && ! said=$(raftkms reload -c "$home/$config" 2>&1); then
      if [ -e "$file.old" ]; then as_member mv -T "$file.old" "$file"; else as_member rm "$file"; fi
      fail "the reload failed, so notify.toml is unchanged:"$'\n'"$said"
    fi
    as_member rm -f "$file.old"
  fi
  echo changed
}

for member in "${members[@]}"; do
  host=${host_of[$member]}
  result=$(printf '%s\n' "$text" | feed "$host" "$member" eval "$(declare -f write_notify); write_notify '$check'") ||
    fail "member $member on $host did not get notify.toml"
  [ -z "$result" ] || changed "$member on $host: ${check:+would }write notify.toml and reload"
done
finish "notify.toml is ${check:+then }the same on all members."
