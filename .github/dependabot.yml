version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # A run of CI takes about 40 minutes on two cores, so small updates share a pull request.
    groups:
      patches:
        update-types: [patch]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly

  # The Cosmos SDK chain and the YubiHSM emulator are only used in tests.
  - package-ecosystem: gomod
    directory: /chaos-tests/sdk-chain
    schedule:
      interval: monthly
    groups:
      sdk-chain:
        patterns: ["*"]

  - package-ecosystem: cargo
    directory: /chaos-tests/devices/emulators/mockhsm
    schedule:
      interval: monthly

  # The Dockerfiles take their base image from a build argument, which Dependabot does not update.
  - package-ecosystem: docker-compose
    directory: /deploy/compose
    schedule:
      interval: monthly
