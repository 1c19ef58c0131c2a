name: Java
description: Installs JDK 25, and caches Maven's downloads and the validator nodes.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - uses: actions/cache@v5
      with:
        path: ~/nodes
        key: nodes-${{ github.job }}-${{ hashFiles('.ci/nodes', 'chaos-tests/**/NodeRelease.java', 'chaos-tests/*/go.sum', 'chaos-tests/*/*.go') }}
    - name: Share the caches with root, who runs the checks
      shell: bash
      run: |
        mkdir -p ~/.m2/repository ~/nodes
        sudo mkdir -p /root/.m2 /root/.cache/raftkms
        sudo ln -sT ~/.m2/repository /root/.m2/repository
        sudo ln -sT ~/nodes /root/.cache/raftkms/nodes
