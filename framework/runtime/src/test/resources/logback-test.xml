<configuration>
  <!-- Tests are quiet unless something is wrong. To see more: -Dtest.log.level=DEBUG -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${test.log.level:-WARN}">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
