<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-cli</artifactId>
  <name>raftkms cli</name>
  <description>The commands: options, questions, printing and sudo</description>

  <dependencies>
    <!-- The procedures that the commands call. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-operator</artifactId>
    </dependency>
    <!-- Command line: help, completion, exit codes. -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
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
      <artifactId>raftkms-operator</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
