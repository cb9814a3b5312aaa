<dependency>
  <groupId>dev.assent</groupId>
  <artifactId>assent-spring-boot-dev</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <scope>runtime</scope>
  <optional>true</optional>
</dependency>
