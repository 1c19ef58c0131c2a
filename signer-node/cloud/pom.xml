<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-cloud</artifactId>
  <name>raftkms cloud</name>
  <description>Keys in AWS KMS and Google Cloud KMS; -DwithoutCloud builds the program without this module</description>

  <dependencies>
    <!-- The interface of a device. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-devices</artifactId>
    </dependency>
    <!-- Keys in AWS KMS. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>kms</artifactId>
    </dependency>
    <!-- Roles, for the credentials of these. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
    <!-- Credentials for Google Cloud KMS. -->
    <dependency>
      <groupId>com.google.auth</groupId>
      <artifactId>google-auth-library-oauth2-http</artifactId>
    </dependency>
    <!-- Google's HTTP client loads io.grpc.Context. It names only the empty jar grpc-context, which is excluded. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- A server in tests that sets its own Date header. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Fixtures of the tests of signing. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Fixtures of the tests of devices. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-devices</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
