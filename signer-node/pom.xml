<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-signer-node</artifactId>
  <packaging>pom</packaging>
  <name>raftkms signer-node</name>
  <description>The modules of the program above protocol and consensus</description>

  <!-- docs/internals/architecture.md shows which module depends on which. -->
  <modules>
    <module>simulator</module>
    <module>signing</module>
    <module>config</module>
    <module>devices</module>
    <module>cloud</module>
    <module>admin-api</module>
    <module>marks</module>
    <module>home</module>
    <module>daemon</module>
    <module>operator</module>
    <module>cli</module>
    <module>lab</module>
    <module>program</module>
  </modules>

  <dependencies>
    <!-- Waiting for links and elections in tests without sleeps. -->
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Logs of failing tests. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Short output, and the size of random searches. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <execution>
              <!-- Tests use the fixtures of lower modules. Maven asks for this jar also in a build without tests. -->
              <id>fixtures</id>
              <goals>
                <goal>test-jar</goal>
              </goals>
              <configuration>
                <skip>false</skip>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- This pom itself has no tests. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id>
            <inherited>false</inherited>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
