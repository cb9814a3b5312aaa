<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The report already lists injected faults. Ratis would add a stack trace for each. -->
  <logger name="org.apache.ratis" level="OFF"/>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <logger name="dev.assent" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
