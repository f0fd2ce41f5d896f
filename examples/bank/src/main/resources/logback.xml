<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} %msg%n</pattern></encoder>
  </appender>
  <logger name="org.apache.pekko" level="WARN"/>
  <!-- Artery's connections log a line every second while a node is unreachable, and three per node at shutdown.
       Pekko Cluster warns of an unreachable node once, and "bank status" and "bank explain" show the effect. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <root level="INFO"><appender-ref ref="STDOUT"/></root>
</configuration>
