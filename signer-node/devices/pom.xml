<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-devices</artifactId>
  <name>raftkms devices</name>
  <description>Opens the configured keys, in files and in devices: YubiHSM, PKCS#11, Vault, Ledger</description>

  <dependencies>
    <!-- Which keys there are. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-config</artifactId>
    </dependency>
    <!-- Fixtures of the tests of signing. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
