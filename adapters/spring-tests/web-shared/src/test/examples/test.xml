<dependency>
  <groupId>dev.assent</groupId>
  <artifactId>assent-spring-boot-test</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <scope>test</scope>
</dependency>
