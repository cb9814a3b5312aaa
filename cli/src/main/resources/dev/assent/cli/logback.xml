<configuration>
  <!-- The launcher selects this file. At the root of the jar, it would also configure the logging of applications that
       use the test kit. -->
  <!-- Logs go to standard error, and results to standard output. The launcher raises the log level for all commands
       except the server. -->
  <appender name="ERR" class="dev.assent.cli.node.RateLimitedAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} %replace(%msg){'\p{Cc}', ' '}%n</pattern>
    </encoder>
  </appender>

  <!-- Ratis and gRPC log stack traces for harmless errors, such as a broken connection. To see them, set
       assent.log.ratis.frames to full. -->
  <appender name="LIBRARIES" class="dev.assent.cli.node.RateLimitedAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} %replace(%msg){'\p{Cc}', ' '}%n%ex{${assent.log.ratis.frames:-0}}</pattern>
    </encoder>
  </appender>

  <root level="${assent.log.level:-INFO}">
    <appender-ref ref="ERR"/>
  </root>
  <!-- At INFO, Ratis logs every log segment and missed heartbeat, which would drown out Assent's messages. -->
  <logger name="org.apache.ratis" level="${assent.log.ratis.level:-WARN}" additivity="false">
    <appender-ref ref="LIBRARIES"/>
  </logger>
  <logger name="org.apache.ratis.thirdparty" level="ERROR"/>
  <!-- These loggers warn of every retry while a peer is down. Assent logs the start and the end of the outage instead. -->
  <logger name="org.apache.ratis.grpc" level="${assent.log.ratis.level:-ERROR}"/>
  <logger name="org.apache.ratis.server.leader" level="${assent.log.ratis.level:-ERROR}"/>
  <logger name="org.apache.ratis.server.impl.LeaderElection" level="${assent.log.ratis.level:-ERROR}"/>
  <logger name="io.grpc" level="WARN" additivity="false">
    <appender-ref ref="LIBRARIES"/>
  </logger>
  <!-- This logger warns with a stack trace for every broken call, so a single client could fill the disk. -->
  <logger name="io.grpc.netty.shaded" level="ERROR"/>
</configuration>
