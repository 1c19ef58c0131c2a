# The tests that neither .ci/run nor the release gate .ci/slow runs. Each job that fails files a bug report. Benchmarks of speed and of
# missed blocks need a calm machine, so they are not here. To repeat an entry, run `export CI=true` as root in a full clone, and paste
# the entry. It needs JDK 25 and Maven; the steps below install the further tools that some entries need.
name: Weekly

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    permissions:
      contents: read
      issues: write
    strategy:
      fail-fast: false
      matrix:
        command:
          # Signing, Raft and storage
          - consensus/model
          - consensus/mutation rule
          - consensus/mutation ledger
          - chaos-tests/suites/mutants
          - ls chaos-tests/schedules | xargs -n 1 chaos-tests/suites/storm --script
          - RAFTKMS_KILL_ROUNDS=1 RAFTKMS_KILL_BLOWS="KILL_LEADER STOP_LEADER" RAFTKMS_RELAYS=yes RAFTKMS_GUESS_VOTES=yes chaos-tests/suites/kills
          - RAFTKMS_KILL_ROUNDS=1 RAFTKMS_THRESHOLD=2 chaos-tests/suites/kills
          - chaos-tests/suites/soak --minutes 6 --chapter 120
          - chaos-tests/suites/overload
          - RAFTKMS_ALL=yes chaos-tests/suites/lifecycle
          - RAFTKMS_ALL=yes chaos-tests/suites/chaos
          - RAFTKMS_RELAYS=yes RAFTKMS_CHAOS_ONLY=NodesChaos,PacketsChaos,SitesChaos chaos-tests/suites/chaos
          - chaos-tests/suites/fuzz 15
          - chaos-tests/benchmarks/growth 1000000 200000 300 1
          # Operators' commands and upgrades
          - chaos-tests/suites/histories --seed 109,115 --parallel 2
          - chaos-tests/suites/histories --count 4 --parallel 2
          - chaos-tests/suites/histories --known
          - chaos-tests/suites/members
          - .ci/release --portable 0.4.0 && chaos-tests/suites/upgrade --package target/release/0.4.0 6b1661ffa
          # Nodes and chains
          - RAFTKMS_THRESHOLD=2 chaos-tests/suites/interop
          - chaos-tests/suites/conformance
          - RAFTKMS_ALL=yes chaos-tests/suites/year
          - RAFTKMS_ALL=yes RAFTKMS_RELAYS=yes RAFTKMS_THRESHOLD=2 chaos-tests/suites/year
          - chaos-tests/suites/year recovery
          - chaos-tests/suites/year standby
          - chaos-tests/suites/marks
          - chaos-tests/suites/chains --faults member_down,leader_killed
          - chaos-tests/suites/rotation
          - chaos-tests/suites/status
          - chaos-tests/suites/notify
          - chaos-tests/suites/jail
          - chaos-tests/suites/missed 1
          - RAFTKMS_ALL=yes chaos-tests/suites/monitoring
          # Key devices
          - ls chaos-tests/suites/trials | xargs -I TRIAL chaos-tests/suites/keys --TRIAL
          - chaos-tests/suites/trust
          - chaos-tests/benchmarks/bls
          # The manual, packages and deployment.
          - .ci/guides
          - .ci/release --portable 0.4.0 && RAFTKMS_DEB=$PWD/target/release/0.4.0/raftkms_0.4.0_all.deb chaos-tests/suites/hosts
          - .ci/release --portable 0.4.0 && RAFTKMS_RELEASE_ONLY="signature reproducible tarball aarch64" chaos-tests/suites/release target/release/0.4.0
          - .ci/release 0.4.0 && RAFTKMS_RELEASE_ONLY="notes image" chaos-tests/suites/release target/release/0.4.0
          - chaos-tests/suites/kubernetes
    env:
      COMMAND: ${{ matrix.command }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Some suites build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/java
      # Ubuntu needs Debian's keys to build the image and the test hosts.
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring mmdebstrap ansible-core iproute2 jq
      - name: Install Kubernetes and the operators' schemas
        if: contains(matrix.command, 'kubernetes')
        run: |
          "$CONDA/bin/conda" create -qy -p "$RUNNER_TEMP/kubernetes" --override-channels -c conda-forge \
            etcd coredns kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4
          echo "$RUNNER_TEMP/kubernetes/bin" >>"$GITHUB_PATH"
          curl -fsSL --fail-early --create-dirs --output-dir "$RUNNER_TEMP/schemas" --remote-name-all \
            https://raw.githubusercontent.com/strangelove-ventures/cosmos-operator/HEAD/config/crd/bases/cosmos.strange.love_cosmosfullnodes.yaml \
            https://raw.githubusercontent.com/voluzi/cosmopilot/HEAD/helm/cosmopilot/crds/cosmopilot.voluzi.com_chainnodes.yaml
      # The suites need root: they install packages, and make namespaces and containers.
      - name: Run the command
        timeout-minutes: 280
        run: |
          sudo -H env CI=true RAFTKMS_NO_SKIP=yes PATH="$JAVA_HOME/bin:$PATH" JAVA_HOME="$JAVA_HOME" \
            RUSTUP_HOME="$HOME/.rustup" RAFTKMS_DEBIAN_MIRROR=http://deb.debian.org/debian \
            RAFTKMS_OPERATOR_CRDS="$RUNNER_TEMP/schemas" bash -c "$COMMAND"
      - uses: ./.github/actions/diagnostics
        if: failure()
      - name: File a bug report, unless one is open
        if: failure()
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          title="Weekly check failed: ${COMMAND:0:200}"
          gh issue list --limit 500 --json title --jq '.[].title' | grep -qxF -- "$title" ||
            gh issue create --title "$title" --body "Commit $GITHUB_SHA. The logs are in $GITHUB_SERVER_URL/$GH_REPO/actions/runs/$GITHUB_RUN_ID."
