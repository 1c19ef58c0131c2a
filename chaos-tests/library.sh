# Sourced by the suites and benchmarks: counts checks, waits, cleans up, and runs the Java side of chaos-tests.
# It includes .ci/setup, which has say, fail and step, and installs missing tools.
# shellcheck shell=bash

# The top of the source tree.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=.ci/setup
. "$root/.ci/setup"
# Otherwise members call port 26657 of every host that a suite names.
export RAFTKMS_USUAL_RPC_PORT=off

# ---- checks ----
passed=0
failed=0

# Prints and counts the result of a check. Exit code 0 is a pass.
record() { # EXIT-CODE NAME
  if [ "$1" -eq 0 ]; then
    say "ok      $2"
    passed=$((passed + 1))
  else
    say "FAILED  $2"
    failed=$((failed + 1))
  fi
}

# Runs a command as a check. Shows the end of its output only if it fails.
check() { # NAME COMMAND...
  local check_output check_code=0
  check_output=$(mktemp)
  output_to "$check_output" "${@:2}" || check_code=$?
  record "$check_code" "$1"
  [ "$check_code" -eq 0 ] || tail -n 40 "$check_output" | sed 's/^/        /'
  rm -f "$check_output"
}

# Runs a long command as a check, with its output and its duration.
check_step() { # NAME COMMAND...
  if step "$@"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
}

# Prints the last line of a suite, and fails if a check has failed.
summary() { # SUITE [NOTE]
  say "$1: $passed passed, $failed failed${2:+, $2}"
  [ "$failed" -eq 0 ]
}

# Ends a suite that cannot run on this machine. With RAFTKMS_NO_SKIP=yes, which the release gate and the workflows set, that is a failure.
skip_suite() { # SUITE REASON
  [ -z "${RAFTKMS_NO_SKIP:-}" ] || fail "$1: cannot run, $2"
  say "$1: skipped, $2"
  summary "$1"
  exit
}

# ---- waiting ----
# Repeats a command until it succeeds, and fails when the time is over.
await() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.5
  done
}

# Runs a command with all of its output in a file. After `await`, the file has the output of the last attempt.
output_to() { # FILE COMMAND...
  "${@:2}" >"$1" 2>&1
}

# ---- clean-up ----
# Stops the background jobs of this shell, and waits for them.
stop_jobs() { # SIGNAL
  # shellcheck disable=SC2046 # process ids are words
  kill "-$1" $(jobs -pr) 2>/dev/null || true
  { wait; } 2>/dev/null
}

# Sets "place" to a new directory. When the script exits, its jobs are stopped and the directory is removed.
make_place() { # MKTEMP-ARGUMENT...
  place=$(mktemp -d "$@")
  trap 'stop_jobs TERM; rm -rf "$place"' EXIT
}

# ---- hosts ----
has_own_network() { [ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/$$/ns/net)" ]; }

# Builds the nodes that a suite needs (arguments of .ci/nodes), and starts the suite again in a network namespace of its own. There it makes
# three more namespaces, with the addresses in HostedMembers, and sets "hosts" to the ids of a process in each.
make_hosts() { # SUITE NODE... -- ARGUMENT...
  local suite=$1 code host
  shift
  if [ -z "${own_network:-}" ]; then
    unshare --net true 2>/dev/null || skip_suite "$suite" "network namespaces need root"
    ensure_maven
    ensure_packaged
    while [ "$1" != -- ]; do
      code=0
      .ci/nodes "$1" || code=$?
      [ "$code" -ne 3 ] || skip_suite "$suite" "Go is missing"
      [ "$code" -eq 0 ] || exit "$code"
      shift
    done
    own_network=yes exec unshare --net "chaos-tests/suites/$suite" "${@:2}"
  fi
  trap 'stop_jobs TERM' EXIT
  ip link set lo up
  ip link add hosts type bridge
  ip addr add 10.0.0.5/24 dev hosts
  ip link set hosts up
  hosts=
  for host in 11 12 13; do
    unshare --net sleep infinity &
    await 10 has_own_network $!
    ip link add "host$host" type veth peer name eth0 netns $!
    ip link set "host$host" master hosts up
    nsenter -t $! -n sh -c "ip link set lo up && ip addr add 10.0.0.$host/24 dev eth0 && ip link set eth0 up"
    hosts+=${hosts:+,}$!
  done
}

# ---- the Java side ----
# Builds the portable release and its class archive unless they are current, and sets "portable" to the release's directory.
ensure_portable() {
  local version tarball
  ensure_java
  ensure_maven
  ensure_packaged
  version=$(project_version .)
  portable=$root/signer-node/target/portable/raftkms-$version
  tarball=signer-node/target/raftkms-$version-portable.tar.gz
  if [ ! -f "$tarball" ] || has_newer_source "$tarball" deploy; then
    step portable deploy/build/dist/package "$root/signer-node/target" "$version" || return
  fi
  "$portable/bin/prepare" --no-training
}

# Sets "raftkms" to the launcher that a benchmark measures: RAFTKMS, or else that of the portable release, with its AOT caches.
choose_trained_launcher() {
  if [ -z "${RAFTKMS:-}" ]; then
    ensure_portable && "$portable/bin/prepare" --train || return
    RAFTKMS=$portable/bin/raftkms
  fi
  raftkms=$(realpath "$RAFTKMS")
  export RAFTKMS=$raftkms
}

# Sets "raftkms" to the launcher that a suite tests, also for the Java side: RAFTKMS_LAUNCHER, or else that of the portable release. The latter
# gets a quick start, because most members in a suite exit before early compilation pays off. chaos-tests/as-unit takes the quick start away.
choose_launcher() {
  if [ -z "${RAFTKMS_LAUNCHER:-}" ]; then
    ensure_portable || return
    export RAFTKMS_LAUNCHER=$portable/bin/raftkms RAFTKMS_JAVA_OPTS=${RAFTKMS_JAVA_OPTS--XX:CompileThresholdScaling=25 -XX:+UseSerialGC}
  fi
  # shellcheck disable=SC2034 # for the suites
  raftkms=$RAFTKMS_LAUNCHER
}

# Runs a main class of chaos-tests.
chaos() { # CLASS ARGUMENT...
  "$(java_command)" "-Xmx${RAFTKMS_CHAOS_HEAP:-256m}" -Draftkms.home="$PWD" -Draftkms.chaos.verbose="${RAFTKMS_VERBOSE:-false}" \
    -cp "chaos-tests/target/lib/*:chaos-tests/target/raftkms-chaos-tests-$(project_version "$root")-tests.jar" "$@"
}

# Fills the array "options" with Maven's options for the cases that match the pattern. If it is empty, chooses those that CI has time for
# (@InCi), or all of them with RAFTKMS_ALL=yes.
choose_cases() { # PATTERN
  options=()
  if [ -n "$1" ]; then
    options+=("-Dit.test=$1")
  elif [ -z "${RAFTKMS_ALL:-}" ]; then
    options+=(-Dgroups=ci)
  fi
}

# Counts the cases that Maven has run for a suite, and prints the summary. Fails also if Maven has failed, or has run no case.
summary_of_cases() { # SUITE MAVEN-EXIT-CODE
  local file=chaos-tests/target/$1/summary.xml completed bad
  [ -f "$file" ] || fail "$1: nothing ran"
  completed=$(xml_number completed "$file")
  bad=$(($(xml_number errors "$file") + $(xml_number failures "$file")))
  passed=$((passed + completed - bad - $(xml_number skipped "$file")))
  failed=$((failed + bad))
  summary "$1" && [ "$2" -eq 0 ] && [ "$completed" -gt 0 ]
}

xml_number() { sed -n "s:.*<$1>\([0-9]*\)</$1>.*:\1:p" "$2"; }

# Prints the median of the numbers on standard input, in the printf format $1.
median() { sort -g | awk -v form="$1" '{ all[NR] = $1 } END { printf form "\n", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'; }
