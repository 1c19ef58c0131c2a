name: Release check

on:
  workflow_dispatch:
    inputs:
      parts:
        description: Parts of .ci/shards, separated by spaces. Leave it empty to run all that are due.

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Some suites use earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/java
      # Sets GRAALVM_HOME, for the native program and the trial on JDK 25.
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: graalvm-community
          java-version: "25"
          set-java-home: "false"
      - name: Install Kubernetes and the operators' schemas
        if: inputs.parts == '' || contains(inputs.parts, 'kubernetes')
        run: |
          "$CONDA/bin/conda" create -qy -p "$RUNNER_TEMP/kubernetes" --override-channels -c conda-forge \
            etcd coredns kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4
          echo "$RUNNER_TEMP/kubernetes/bin" >>"$GITHUB_PATH"
          curl -fsSL --fail-early --create-dirs --output-dir "$RUNNER_TEMP/schemas" --remote-name-all \
            https://raw.githubusercontent.com/strangelove-ventures/cosmos-operator/HEAD/config/crd/bases/cosmos.strange.love_cosmosfullnodes.yaml \
            https://raw.githubusercontent.com/voluzi/cosmopilot/HEAD/helm/cosmopilot/crds/cosmopilot.voluzi.com_chainnodes.yaml
      # Parts need root: they install packages, and make namespaces and containers.
      - name: .ci/slow
        timeout-minutes: 345
        env:
          PARTS: ${{ inputs.parts }}
        run: |
          read -ra parts <<<"$PARTS"
          sudo -H env PATH="$JAVA_HOME/bin:$PATH" JAVA_HOME="$JAVA_HOME" GRAALVM_HOME="$GRAALVM_HOME" JAVA_HOME_25="$GRAALVM_HOME" \
            RUSTUP_HOME="$HOME/.rustup" RAFTKMS_DEBIAN_MIRROR=http://deb.debian.org/debian \
            RAFTKMS_OPERATOR_CRDS="$RUNNER_TEMP/schemas" .ci/slow "${parts[@]}"
      - name: Show the table
        if: always()
        run: sudo .ci/slow --table | tee -a "$GITHUB_STEP_SUMMARY"
      - uses: ./.github/actions/diagnostics
        if: always()
