<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-signing</artifactId>
  <name>raftkms signing</name>
  <description>The signing path: links, the leader, keys and shares. With protocol and consensus, this is the core</description>

  <dependencies>
    <!-- The protocol between a validator node and a signer. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-protocol</artifactId>
    </dependency>
    <!-- The replicated ledger of marks. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-consensus</artifactId>
    </dependency>
    <!-- Links to validator nodes. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <!-- TCP_USER_TIMEOUT and unix sockets on Linux. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <!-- Logging facade. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Annotations of the records in reports. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- The validator node in tests of links. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Test fixtures from the simulator module. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-simulator</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Property tests. -->
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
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
      <plugin>
        <!-- The class path of the core, for CoreLibrariesTest. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>list</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/libraries.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
