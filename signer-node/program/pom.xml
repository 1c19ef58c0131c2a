<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkms</groupId>
    <artifactId>raftkms-signer-node</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>

  <artifactId>raftkms-program</artifactId>
  <name>raftkms program</name>
  <description>The entry point, which puts the daemon and all commands into one program</description>

  <properties>
    <!-- Where the program is put together: its jar, lib/ and portable/. -->
    <raftkms.program>${project.basedir}/../target</raftkms.program>
    <!-- A growing heap causes full collections, which take so long that the members in a test lose their leader. -->
    <raftkms.test.heap>-Xms1280m -XX:MetaspaceSize=256m</raftkms.test.heap>
    <raftkms.javac.fork>true</raftkms.javac.fork>
  </properties>

  <dependencies>
    <!-- Members and relays. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-daemon</artifactId>
    </dependency>
    <!-- All other commands. -->
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-lab</artifactId>
    </dependency>
    <!-- Logging: text by default, JSON by a setting. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- Holds the arrows between modules and packages. -->
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Runs the committed inputs of the decoders, and looks for more of them guided by coverage (chaos-tests/suites/fuzz). -->
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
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
      <artifactId>raftkms-devices</artifactId>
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
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-home</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-daemon</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-operator</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkms</groupId>
      <artifactId>raftkms-cli</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>raftkms-signer-node-${project.version}</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- Only sun.misc.Signal can receive SIGHUP. No annotation suppresses the warning about it, and this option
                 works only in a compiler with its own process. -->
            <id>default-compile</id>
            <configuration>
              <fork>${raftkms.javac.fork}</fork>
              <executable>${java.home}/bin/javac</executable>
              <compilerArgs combine.children="append">
                <arg>-XDignore.symbol.file</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The long classes with real members come first, so that both processes are busy to the end. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <configuration>
          <skip>false</skip>
          <outputDirectory>${raftkms.program}</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <outputDirectory>${raftkms.program}</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>fixtures</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- target/lib beside the jar: what the launcher and the process tests run. -->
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
              <outputDirectory>${raftkms.program}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Signed jars cost every start of a JVM; the file says why. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>unsigned</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${project.basedir}/../../deploy/build/jvm/UnsignedJars.java</argument>
                <argument>${raftkms.program}/lib</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>cloud</id>
      <activation>
        <property>
          <name>!withoutCloud</name>
        </property>
      </activation>
      <dependencies>
        <!-- Found by ServiceLoader; no class of the program names it. -->
        <dependency>
          <groupId>io.raftkms</groupId>
          <artifactId>raftkms-cloud</artifactId>
          <scope>runtime</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- mvn -DwithoutCloud -Dmaven.test.skip -pl signer-node/program -am package: the program without the libraries of AWS and Google. -->
      <id>without-cloud</id>
      <activation>
        <property>
          <name>withoutCloud</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <!-- An earlier build may have left them there. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>lib</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${raftkms.program}/lib</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The other half is in the parent. -->
      <id>lint</id>
      <properties>
        <!-- Error Prone needs the options in .mvn/jvm.config. -->
        <raftkms.javac.fork>false</raftkms.javac.fork>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <!-- Of all that a member loads; reads the jars of the other modules, so it waits for them. -->
                <id>duplicate-classes</id>
                <phase>verify</phase>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <banDuplicateClasses>
                      <ignoreClasses>
                        <ignoreClass>META-INF/*</ignoreClass>
                        <ignoreClass>module-info</ignoreClass>
                        <!-- Ratis' jar has a copy, and ours is not shipped. -->
                        <ignoreClass>org.jspecify.*</ignoreClass>
                      </ignoreClasses>
                      <findAllDuplicates>true</findAllDuplicates>
                    </banDuplicateClasses>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -Pdist package: the portable tarball and its image (docs/containers.md). -->
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <!-- Runs the two scripts: tar and docker are programs. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>tarball</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${project.basedir}/../../deploy/build/dist/package</executable>
                  <arguments>
                    <argument>${raftkms.program}</argument>
                    <argument>${project.version}</argument>
                  </arguments>
                </configuration>
              </execution>
              <execution>
                <id>image</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${raftkms.image.skip}</skip>
                  <executable>${project.basedir}/../../deploy/build/image/build</executable>
                  <arguments>
                    <argument>${raftkms.program}/portable/raftkms-${project.version}</argument>
                    <argument>${project.version}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
