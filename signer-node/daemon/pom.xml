<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-daemon</artifactId>
  <name>raftkms daemon</name>
  <description>A running member or relay: wiring, leadership, status, admin handlers, audit, metrics</description>

  <dependencies>
    <!-- Its files and keys, and with them the admin API and the core. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-home</artifactId>
    </dependency>
    <!-- Admin side: HTTP on loopback and on the unix socket, on the same Netty as the links. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
      <!-- Only SockJS uses it. vertx-auth-common must stay, because every request loads its SecurityAudit. -->
      <exclusions>
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-bridge-common</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Metrics registry. -->
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
    </dependency>
    <!-- Histograms, and the text that Prometheus reads. -->
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <!-- Draws the latency on the page of the cluster; one script of 50 kB that needs no other. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- The validator node in tests. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-simulator</artifactId>
      <scope>test</scope>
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
