name: Diagnostics
description: Saves the test reports, logs and findings of a job.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        sudo tar --ignore-failed-read --exclude=target/release -czf "$RUNNER_TEMP/diagnostics.tar.gz" target \
          {.,signer-node}/*/target/*-reports chaos-tests/target/{lifecycle,chaos,chaos-bundles,bundle-*} consensus/target/mutation \
          signer-node/program/target/fuzz-*.log signer-node/program/src/test/resources/io/raftkms/signer/fuzz
    - uses: actions/upload-artifact@v7
      with:
        name: diagnostics-${{ job.check_run_id }}
        path: ${{ runner.temp }}/diagnostics.tar.gz
