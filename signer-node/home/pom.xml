<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-home</artifactId>
  <name>raftkms home</name>
  <description>The files in the home of a member or relay that commands read too</description>

  <dependencies>
    <!-- Signed statements, and the RPC sources of a chain. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-marks</artifactId>
    </dependency>
    <!-- Opens the stored keys. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-devices</artifactId>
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
  </dependencies>
</project>
