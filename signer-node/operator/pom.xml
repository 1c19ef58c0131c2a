<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-operator</artifactId>
  <name>raftkms operator</name>
  <description>The operator's procedures: chains, keys, membership, recovery and the certificate authority</description>

  <dependencies>
    <!-- Never raftkms-daemon: a procedure reaches a running member only through the admin API. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-home</artifactId>
    </dependency>
    <!-- The config.yaml of Horcrux. It uses no reflection, and has no dependencies. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <!-- Certificate authority and member certificates of cluster init. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <!-- Fixtures of the tests of lower modules. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-admin-api</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-marks</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
