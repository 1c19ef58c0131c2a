<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-config</artifactId>
  <name>raftkms config</name>
  <description>Reads raftkms.toml, relay.toml and tmkms.toml</description>

  <dependencies>
    <!-- The settings of links and keys that a file becomes. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
    </dependency>
    <!-- raftkms.toml and tmkms.toml, with positions for error messages. -->
    <dependency>
      <groupId>org.tomlj</groupId>
      <artifactId>tomlj</artifactId>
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
