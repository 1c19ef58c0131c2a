<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-lab</artifactId>
  <name>raftkms lab</name>
  <description>The commands that play a validator node: demo, bench, conformance and drills</description>

  <dependencies>
    <!-- Its options, and the commands that the demo runs. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-cli</artifactId>
    </dependency>
    <!-- The validator node. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-simulator</artifactId>
    </dependency>
    <!-- Fixtures of the tests of lower modules. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
