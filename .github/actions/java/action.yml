name: Java
description: Installs JDK 17 for the build, and GraalVM for the native program.
runs:
  using: composite
  steps:
    # This step sets GRAALVM_HOME, and leaves JAVA_HOME to the next step.
    - uses: graalvm/setup-graalvm@v1
      with:
        distribution: graalvm-community
        java-version: "25"
        set-java-home: "false"
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "17"
