<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-chaos-tests</artifactId>
  <name>raftkms chaos-tests</name>
  <description>Drives packaged members from outside as an adversary; its judge shares no class with the signer</description>

  <properties>
    <!-- The tests that start member processes (*IT): -DskipITs leaves them out. -->
    <skipITs>false</skipITs>
    <!-- Kills of each kind inside one build; chaos-tests/suites/kills does more. -->
    <raftkms.kill.rounds>1</raftkms.kill.rounds>
  </properties>

  <dependencies>
    <!-- Reads the JSON output of commands, nodes and observers. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Waiting for processes without sleeps. -->
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Members in containers, for *Chaos. -->
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <version>2.0.5</version>
      <scope>test</scope>
    </dependency>
    <!-- The simulated validator node. The judge uses neither it nor the protocol; IndependentJudgeTest holds that. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Has Maven package the program first. None of its classes is needed: members are started as processes. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-program</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The connection between node and signer, as the simulated node uses it. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-protocol</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The rules and the ledger, for the package simulation alone. They need none of their libraries, and stay out of target/lib. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-consensus</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-signing</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-config</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-admin-api</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-marks</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-daemon</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-operator</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
    <!-- The module has no other main files, and Maven warns of an empty jar. -->
    <resources>
      <resource>
        <directory>.</directory>
        <includes>
          <include>README.md</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <!-- All of this module is test code: the scripts run it from the jar of its test classes, with target/lib beside it. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>test</includeScope>
              <excludeArtifactIds>raftkms-consensus,raftkms-signing,raftkms-config,raftkms-admin-api,raftkms-marks,raftkms-daemon,raftkms-operator</excludeArtifactIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <trimStackTrace>false</trimStackTrace>
          <!-- They share the processors with the members: as in the other tests, the second compiler takes more than it saves. -->
          <argLine>${raftkms.jvm.args} ${raftkms.test.compiler} -XX:+UseSerialGC</argLine>
          <forkCount>2</forkCount>
          <excludedGroups>${raftkms.excluded.groups}</excludedGroups>
          <systemPropertyVariables>
            <raftkms.home>${project.basedir}/..</raftkms.home>
            <raftkms.kill.rounds>${raftkms.kill.rounds}</raftkms.kill.rounds>
            <!-- Each takes its ports from a range of its own. -->
            <!-- Without the 0, Maven takes the placeholder for a property of its own, and leaves it empty. -->
            <raftkms.test.fork>0${surefire.forkNumber}</raftkms.test.fork>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Otherwise members call port 26657 of every host that a test names. -->
            <RAFTKMS_USUAL_RPC_PORT>off</RAFTKMS_USUAL_RPC_PORT>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Most tests here are about the harness, so a plain build leaves them to .ci/run. -->
      <id>plain</id>
      <activation>
        <property>
          <name>!raftkms.excluded.groups</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/simulation/*Test.java</include>
                <include>**/RecoveryPageTest.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What chaos-tests/suites/lifecycle runs, and nothing else; its reports do not mix with those of a build. -->
      <id>lifecycle</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/*Lifecycle.java</include>
              </includes>
              <!-- One cluster of members on Java keeps two cores busy. -->
              <forkCount>1</forkCount>
              <!-- The same order everywhere. -->
              <runOrder>reversealphabetical</runOrder>
              <reportsDirectory>${project.build.directory}/lifecycle</reportsDirectory>
              <summaryFile>${project.build.directory}/lifecycle/summary.xml</summaryFile>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What chaos-tests/suites/chaos runs, and nothing else: it needs a docker engine and the image. -->
      <id>chaos</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/containers/*Chaos.java</include>
              </includes>
              <forkCount>1</forkCount>
              <properties>
                <!-- The cluster that most classes share stands idle under no other: @Order puts the others first. -->
                <configurationParameters>
                  junit.jupiter.testclass.order.default=org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                </configurationParameters>
              </properties>
              <systemPropertyVariables>
                <raftkms.image>raftkms:${project.version}</raftkms.image>
                <!-- The oldest engine that is supported, 20.10. -->
                <api.version>1.41</api.version>
              </systemPropertyVariables>
              <environmentVariables>
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
              <reportsDirectory>${project.build.directory}/chaos</reportsDirectory>
              <summaryFile>${project.build.directory}/chaos/summary.xml</summaryFile>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
