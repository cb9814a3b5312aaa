<dependency>
  <groupId>dev.assent</groupId>
  <artifactId>assent-spring-boot-starter</artifactId>
  <version>0.1.0-SNAPSHOT</version>
</dependency>
