<configuration>
  <!-- Logs go to standard output: on standard error a node says one sentence when it cannot start. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.murmuration" level="INFO"/>
  <root level="${test.log.level:-WARN}">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
