#!/usr/bin/env bash
# Usage: install.sh [--relay HOST]... [--check] [--wait SECONDS] [PACKAGE]
#
# Moves each member's home from this directory to its host in hosts.txt, checks it there, and starts it as a service.
# A home leaves this directory once, and only while no member has started. After an interruption run the same line again.
#
#   PACKAGE          a .deb or .tar.gz of raftkms, for hosts on which raftkms has not run yet; without it, raftkms must be installed
#   --relay HOST     also install and start the relay on this host of a validator node
#   --check          look at the hosts and say what would be done
#   --wait SECONDS   how long the members may take to elect a leader: 120
#
# You must be root on the hosts, or have sudo without a password. RAFTKMS_SSH replaces ssh: RAFTKMS_SSH='ssh -l admin'.
# Exit codes: 0 all members run; 1 refused or failed; 2 wrong arguments.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

replace='never copy or restore its home again: replace the member (raftkms cluster replace)'
anew='make a new cluster with raftkms cluster init'

# Every host must answer before anything changes: the silent one may be the only one that knows that the cluster has run.
declare -A state=()
started='' formed=''
for name in "${members[@]}"; do
  state[$name]=$(ask "${host_of[$name]}" "$name" look) || fail "cannot look at member $name on ${host_of[$name]}. Nothing was changed."
  case ${state[$name]} in
    empty | staged | placed | occupied) ;;
    started) started=$name ;;
    formed) started=$name formed=$name ;;
    *) fail "${host_of[$name]} gave an unknown answer; does its login shell print something? ${state[$name]}" ;;
  esac
done

# NAME.sent is the identity file of a home that has left: without it the original cannot start, wherever it is copied.
to_send=() to_start=()
for name in "${members[@]}"; do
  where="member $name on ${host_of[$name]}"
  case ${state[$name]} in
    started | formed) continue ;;
    occupied)
      fail "$where: /var/lib/raftkms has files, but not the identity of $name in $cluster. Nothing was changed." \
        "If a volume is not mounted, mount it. If the member lost its data, $replace."
      ;;
  esac
  # Raft begins only after every member has started once.
  [ -z "$formed" ] || fail "$where has no data, but member $formed shows that the cluster has run. Nothing was changed." \
    "If a volume is not mounted, mount it. Otherwise $replace."
  if [ "${state[$name]}" = empty ] && [ -e "./$name.sent" ]; then
    fail "$where: its home was sent before and is gone. Nothing was changed. If a volume is not mounted, mount it." \
      "If the cluster never signed, $anew. If it did, follow docs/disaster-recovery.md."
  elif [ "${state[$name]}" != placed ] && [ ! -e "./$name.sent" ]; then
    [ -z "$started" ] || fail "$where has no home, and member $started has started: homes are sent only before that. Nothing was changed."
    [ -f "./$name/data/identity.json" ] || fail "$PWD/$name/data/identity.json is missing: $anew."
    [ "$(ls -A "./$name/data")" = identity.json ] || fail "$PWD/$name has been started here, so it must not be copied: $anew."
    to_send+=("$name")
  fi
  to_start+=("$name")
done

relays_to_start=()
for host in "${relays[@]}"; do
  found=$(ask "$host" :relay look) || fail "cannot look at the relay on $host. Nothing was changed."
  case $found in
    started) continue ;;
    empty | staged) [ -f relay/relay.toml ] || fail "$PWD/relay/relay.toml is missing; raftkms cluster relay add makes a relay's home" ;;
    placed) ;;
    *) fail "the relay on $host: /var/lib/raftkms-relay has files, but no relay of $cluster. Nothing was changed." ;;
  esac
  relays_to_start+=("$host")
done

if [ -n "$check" ]; then
  for name in "${to_start[@]}"; do changed "would start member $name on ${host_of[$name]}"; done
  for host in "${relays_to_start[@]}"; do changed "would start the relay on $host"; done
  finish "Nothing was changed."
  exit
fi

install_program() { # HOST NAME
  if [ -n "$package" ]; then feed "$1" "$2" first_program "$kind" "$package_sum" <"$package"; else ask "$1" "$2" existing_program; fi
}

stage() { # HOST NAME DIRECTORY
  local sum
  sum=$(cd "$3" && find -L . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c1-64) || return
  tar -C "$3" -chf - . | feed "$1" "$2" stage "$sum" "$fingerprint"
}

for name in "${to_start[@]}"; do
  version=$(install_program "${host_of[$name]}" "$name") || fail "no program for member $name on ${host_of[$name]}"
  say "member $name on ${host_of[$name]}: $version"
done
for name in "${to_send[@]}"; do
  stage "${host_of[$name]}" "$name" "./$name" || fail "member $name on ${host_of[$name]}: correct this and run the same line again"
  say "member $name: copied; its files and the CA's fingerprint are right"
done
# From here on a copy can start, so the originals are spent first, and on disk. Homes that were copied by hand are spent, too.
for name in "${members[@]}"; do
  [ ! -f "./$name/data/identity.json" ] || [ -e "./$name/data/run.json" ] || mv "./$name/data/identity.json" "./$name.sent"
done
sync -f .
for name in "${to_start[@]}"; do
  ask "${host_of[$name]}" "$name" place "$fingerprint" || fail "member $name on ${host_of[$name]}: correct this there and run the same line again"
done
for name in "${to_start[@]}"; do
  ask "${host_of[$name]}" "$name" start || fail "member $name on ${host_of[$name]} did not start"
  changed "member $name: started"
done

verdict=READY
for name in "${members[@]}"; do
  said=$(ask "${host_of[$name]}" "$name" await_leader "$patience") || fail "member $name on ${host_of[$name]} is not in service"
  say "member $name: runs and knows the leader"
  # One member can lack a key while the others are READY.
  [ "$said" = READY ] || verdict=$said
done

for host in "${relays_to_start[@]}"; do
  if ! { version=$(install_program "$host" :relay) &&
    { [ "$(ask "$host" :relay look)" = placed ] || stage "$host" :relay relay; } &&
    ask "$host" :relay place "$fingerprint" && ask "$host" :relay start; }; then
    fail "the members run, but the relay on $host does not: correct this and run the same line again"
  fi
  changed "relay on $host: started, $version"
done
for host in "${relays[@]}"; do remember_relay "$host"; done
if [ ${#relays[@]} -eq 0 ] && [ -f relay/relay.toml ]; then
  say "The relay is not installed yet: $0 --relay HOST${package:+ PACKAGE}"
fi
finish "$verdict"
