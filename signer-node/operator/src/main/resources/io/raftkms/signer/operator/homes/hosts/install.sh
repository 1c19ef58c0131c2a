#!/usr/bin/env bash
# Usage: install.sh [--relay HOST]... [--check] [--wait SECONDS] [PACKAGE]
#
# Move each member's home from this directory to its host in hosts.txt, check it there, and start it as a service.
# Each home is sent only once, and only before any member has started. After an interruption, run the same command again.
# Never install from a backup of this directory: the script would take it for a new cluster.
#
#   PACKAGE          install this .deb or .tar.gz on hosts where raftkms has not run yet; omit it if raftkms is installed
#   --relay HOST     also create, admit and start a relay on this validator node host. The relays are named val-1, val-2 and
#                    so on, in the order of hosts.txt. If this directory has a relay's home, that home is installed instead
#   --check          check the hosts and show the planned changes
#   --wait SECONDS   wait this long for the members to elect a leader (default: 120)
#
# You must be root on the hosts, or have sudo without a password.
# To change the ssh command, set RAFTKMS_SSH, for example RAFTKMS_SSH='ssh -l admin'.
# Exit codes: 0 all members are running; 1 refused or failed; 2 invalid arguments.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

replace='never copy or restore its home again: replace the member (raftkms cluster replace)'
anew='create a new cluster with raftkms cluster init'

# Every host must answer before anything changes: an unreachable host may hold the only evidence that the cluster has run.
declare -A state=()
started='' formed=''
for name in "${members[@]}"; do
  state[$name]=$(ask "${host_of[$name]}" "$name" look) || fail "cannot check member $name on ${host_of[$name]}. Nothing was changed."
  case ${state[$name]} in
    empty | staged | placed | occupied) ;;
    started) started=$name ;;
    formed) started=$name formed=$name ;;
    *) fail "${host_of[$name]} gave an unexpected answer; does its login shell print something? ${state[$name]}" ;;
  esac
done

# NAME.sent is the identity file of a home that was sent. Without that file, neither the original nor a copy of it can start.
to_send=() to_start=()
for name in "${members[@]}"; do
  where="member $name on ${host_of[$name]}"
  case ${state[$name]} in
    started | formed) continue ;;
    occupied)
      fail "$where: /var/lib/raftkms contains files, but not the identity of $name in $cluster. Nothing was changed." \
        "If a volume is not mounted, mount it. If the member lost its data, $replace."
      ;;
  esac
  # Raft begins only after every member has started once.
  [ -z "$formed" ] || fail "$where has no data, but member $formed shows that the cluster has run. Nothing was changed." \
    "If a volume is not mounted, mount it. Otherwise $replace."
  if [ "${state[$name]}" = empty ] && [ -e "./$name.sent" ]; then
    fail "$where: its home was already sent, but is missing on the host. Nothing was changed. If a volume is not mounted, mount it." \
      "If the cluster never signed, $anew. If it did, follow docs/recover.md."
  elif [ "${state[$name]}" != placed ] && [ ! -e "./$name.sent" ]; then
    [ -z "$started" ] || fail "$where has no home, but member $started has already started. Homes can be sent only before any member starts. Nothing was changed."
    [ -f "./$name/data/identity.json" ] || fail "$PWD/$name/data/identity.json is missing: $anew."
    [ "$(ls -A "./$name/data")" = identity.json ] || fail "$PWD/$name has been started here, so it must not be copied: $anew."
    to_send+=("$name")
  fi
  to_start+=("$name")
done

relays_to_start=()
for host in "${relays[@]}"; do
  found=$(ask "$host" :relay look) || fail "cannot check the relay on $host. Nothing was changed."
  case $found in
    started) continue ;;
    empty) ;;
    staged) [ -f relay/relay.toml ] || fail "$PWD/relay/relay.toml is missing; create the relay's home with raftkms cluster relay add" ;;
    placed) ;;
    *) fail "the relay on $host: /var/lib/raftkms-relay contains files, but is not the home of a relay of $cluster. Nothing was changed." ;;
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
  version=$(install_program "${host_of[$name]}" "$name") || fail "cannot set up raftkms for member $name on ${host_of[$name]}"
  say "member $name on ${host_of[$name]}: $version"
done
for name in "${to_send[@]}"; do
  stage "${host_of[$name]}" "$name" "./$name" || fail "member $name on ${host_of[$name]}: fix the error and run the same command again"
  say "member $name: copied; its files and the CA's fingerprint are verified"
done
# After this point a copy can start, so disable the originals first, and fsync. This includes homes that were copied by hand.
for name in "${members[@]}"; do
  [ ! -f "./$name/data/identity.json" ] || [ -e "./$name/data/run.json" ] || mv "./$name/data/identity.json" "./$name.sent"
done
sync -f .
for name in "${to_start[@]}"; do
  ask "${host_of[$name]}" "$name" place "$fingerprint" || fail "member $name on ${host_of[$name]}: fix the error on that host and run the same command again"
done
for name in "${to_start[@]}"; do
  ask "${host_of[$name]}" "$name" start || fail "member $name on ${host_of[$name]} did not start"
  changed "member $name: started"
done

verdict=READY
for name in "${members[@]}"; do
  said=$(ask "${host_of[$name]}" "$name" await_leader "$patience") || fail "member $name on ${host_of[$name]} is not in service"
  say "member $name: is running and knows the leader"
  # One member can lack a key while the others are READY.
  [ "$said" = READY ] || verdict=$said
done

copy_relay() { [ "$(ask "$1" :relay look)" = placed ] || stage "$1" :relay relay; }

# The relay creates its own key, and only its fingerprint leaves the host. A home that has another name is left as it is.
admit_relay() { # HOST
  local relay number invitation key name
  for number in "${!relays[@]}"; do [ "${relays[number]}" != "$1" ] || relay=val-$((number + 1)); done
  for name in "${members[@]}"; do
    invitation=$(ask "${host_of[$name]}" "$name" invite_relay "$relay") || continue
    key=$(ask "$1" :relay init_relay "$relay" "$invitation") || return
    [ -n "$key" ] || return 0
    # A witness refuses.
    ask "${host_of[$name]}" "$name" admit_relay "$relay" "$key" || continue
    say "relay $relay on $1: admitted. To use it, give --relay $relay to raftkms chain add"
    return
  done
  return 1
}

for host in "${relays[@]}"; do remember_relay "$host"; done
for host in "${relays_to_start[@]}"; do
  if ! { version=$(install_program "$host" :relay) &&
    if [ -f relay/relay.toml ]; then copy_relay "$host"; else admit_relay "$host"; fi &&
    ask "$host" :relay place "$fingerprint" && ask "$host" :relay start; }; then
    fail "the members are running, but the relay on $host is not: fix the error and run the same command again"
  fi
  changed "relay on $host: started, $version"
done
if [ ${#relays[@]} -eq 0 ] && [ -f relay/relay.toml ]; then
  say "The relay is not installed yet. To install it, run: $0 --relay HOST${package:+ PACKAGE}"
fi
finish "$verdict"
