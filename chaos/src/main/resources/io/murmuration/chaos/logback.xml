<configuration>
  <!-- The logging of a chaos run's nodes, if they use Logback. Pekko warns about every failed connection. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.pekko" level="ERROR"/>
  <!-- Names the cause of a quarantine. -->
  <logger name="org.apache.pekko.remote.artery.Association" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
