<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Pekko warns of every connection attempt to a node that is down. Use WARN if nodes do not find each other. -->
  <logger name="org.apache.pekko" level="ERROR"/>
  <root level="${ledger.log-level:-INFO}">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
