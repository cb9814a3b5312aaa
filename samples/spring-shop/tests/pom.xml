<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>spring-shop</artifactId>
    <version>1</version>
  </parent>
  <artifactId>spring-shop-tests</artifactId>

  <dependencies>
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>spring-shop-orders</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>spring-shop-inventory</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>spring-shop-payments</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.assent</groupId>
      <artifactId>assent-spring-boot-test</artifactId>
      <version>0.1.0-SNAPSHOT</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <properties>
    <excludedGroups>full</excludedGroups>
    <argLine>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
  </properties>

  <profiles>
    <profile>
      <!-- Adds the fault matrix. -->
      <id>full</id>
      <properties>
        <excludedGroups/>
      </properties>
    </profile>
  </profiles>
</project>
