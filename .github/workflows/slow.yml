name: Slow tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "shards=$(.ci/slow --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  shard:
    name: ${{ matrix.shard }}
    needs: list
    runs-on: ubuntu-24.04
    # .ci/slow stops a shard after an hour, and guides, hosts and native after three. The rest is for the other steps.
    timeout-minutes: ${{ (matrix.shard == 'guides' || matrix.shard == 'hosts' || matrix.shard == 'native') && 190 || 70 }}
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Some suites use earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/java
      - name: Install Kubernetes and the operators' schemas
        if: matrix.shard == 'kubernetes'
        run: |
          "$CONDA/bin/conda" create -qy -p "$RUNNER_TEMP/kubernetes" --override-channels -c conda-forge \
            etcd coredns kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4
          echo "$RUNNER_TEMP/kubernetes/bin" >>"$GITHUB_PATH"
          curl -fsSL --fail-early --create-dirs --output-dir "$RUNNER_TEMP/schemas" --remote-name-all \
            https://raw.githubusercontent.com/strangelove-ventures/cosmos-operator/HEAD/config/crd/bases/cosmos.strange.love_cosmosfullnodes.yaml \
            https://raw.githubusercontent.com/voluzi/cosmopilot/HEAD/helm/cosmopilot/crds/cosmopilot.voluzi.com_chainnodes.yaml
      # Shards need root: they install packages, and make namespaces and containers.
      - name: .ci/slow
        env:
          SHARD: ${{ matrix.shard }}
        run: |
          sudo -H env PATH="$PATH" JAVA_HOME="$JAVA_HOME" GRAALVM_HOME="$GRAALVM_HOME" JAVA_HOME_25="$GRAALVM_HOME" \
            RUSTUP_HOME="$HOME/.rustup" RAFTKMS_DEBIAN_MIRROR=http://deb.debian.org/debian \
            RAFTKMS_OPERATOR_CRDS="$RUNNER_TEMP/schemas" .ci/slow "$SHARD"
      - name: Pack the logs and findings
        if: failure()
        run: |
          sudo tar --ignore-failed-read --exclude=target/release -czf "$RUNNER_TEMP/findings.tar.gz" target \
            chaos-tests/target/{lifecycle,chaos,chaos-bundles} consensus/target/mutation \
            signer-node/program/target/fuzz-*.log signer-node/program/src/test/resources/io/raftkms/signer/fuzz
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: findings-${{ matrix.shard }}
          path: ${{ runner.temp }}/findings.tar.gz
