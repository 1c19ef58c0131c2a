<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %-5level %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.raftkms.signer.daemon.member.ConformanceTest" level="${raftkms.conformance.log:-WARN}"/>
  <!-- Damaged segments are what the fuzz tests read; Ratis tells each with its stack. -->
  <logger name="org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogInputStream" level="OFF"/>
  <root level="${test.log.level:-WARN}">
    <appender-ref ref="console"/>
  </root>
</configuration>
