<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-consensus</artifactId>
  <name>raftkms consensus</name>
  <description>The replicated ledger of marks; the only module that names a Ratis type</description>

  <dependencies>
    <!-- Sign bytes, heights, keys. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-protocol</artifactId>
    </dependency>
    <!-- Raft: log, elections, snapshots. -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <!-- The Ratis transport that has TLS; also carries the peer port (shaded gRPC). -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
    </dependency>
    <!-- Logging face; Ratis uses the same. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- identity.json, run.json. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- Property tests of the rule against a second model. -->
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Waiting for elections in tests without sleeps. -->
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Certificates for tests of mutual TLS. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Holds the arrows between modules and packages. -->
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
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
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Mutation testing of the rule and the ledger, run by consensus/mutation. -->
      <id>mutation</id>
      <properties>
        <pitest.version>1.30.0</pitest.version>
        <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
        <mutation.package>io.raftkms.consensus.rule</mutation.package>
        <mutation.threshold>0</mutation.threshold>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <configuration>
              <targetClasses>
                <param>${mutation.package}.*</param>
              </targetClasses>
              <!-- Generated from .proto files. -->
              <excludedClasses>
                <param>io.raftkms.consensus.ledger.wire.*</param>
              </excludedClasses>
              <!-- Unit tests only: the rule and the ledger do not depend on members, ports or disks. -->
              <targetTests>
                <param>io.raftkms.consensus.rule.*</param>
                <param>io.raftkms.consensus.ledger.*</param>
              </targetTests>
              <!-- Randomized tests are slow, and would change the result from run to run. The others test no decisions. -->
              <excludedTestClasses>
                <param>*PropertyTest*</param>
                <param>*.InterleavingsTest</param>
                <param>*.LedgerArchitectureTest</param>
                <param>*.LedgerGrowth</param>
              </excludedTestClasses>
              <excludedGroups>
                <param>random</param>
              </excludedGroups>
              <mutators>
                <mutator>STRONGER</mutator>
              </mutators>
              <threads>2</threads>
              <!-- A timeout counts as a detected mutant, so a busy machine must not cause one. -->
              <timeoutConstant>30000</timeoutConstant>
              <mutationThreshold>${mutation.threshold}</mutationThreshold>
              <reportsDirectory>${project.build.directory}/mutation/${mutation.package}</reportsDirectory>
              <timestampedReports>false</timestampedReports>
              <outputFormats>
                <format>HTML</format>
                <format>XML</format>
              </outputFormats>
            </configuration>
            <executions>
              <execution>
                <id>mutation</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
            <dependencies>
              <!-- Runs JUnit 5 and jqwik. -->
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest-junit5-plugin.version}</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
