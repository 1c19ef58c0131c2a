<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-simulator</artifactId>
  <name>raftkms simulator</name>
  <description>A simulated validator node; it shares only the protocol with the signer that it judges</description>

  <dependencies>
    <!-- What travels between a validator node and a signer. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-protocol</artifactId>
    </dependency>
    <!-- Files of observations. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>
</project>
