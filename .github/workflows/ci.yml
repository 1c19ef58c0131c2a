name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new push to a pull request cancels the run for the previous push.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # .ci/lint compares the sources with an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/java
      # .ci/run needs root: it installs packages, and makes namespaces and containers.
      - name: .ci/run
        run: sudo -H env PATH="$PATH" JAVA_HOME="$JAVA_HOME" RAFTKMS_NO_SKIP=yes .ci/run
      - uses: ./.github/actions/diagnostics
        if: failure()
