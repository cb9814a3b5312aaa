<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.1.0</version>
    <relativePath/>
  </parent>

  <groupId>dev.assent</groupId>
  <artifactId>assent-spring-oldest-tests</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <name>Assent: tests on the oldest supported libraries</name>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <tests.jvm>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</tests.jvm>
    <!-- The floor that the root POM declares. Spring Boot 4.1.0 itself selects gRPC 1.80.0 and protobuf 4.34.2. -->
    <grpc-java.version>1.76.0</grpc-java.version>
    <protobuf-java.version>4.32.1</protobuf-java.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.assent</groupId>
      <artifactId>assent-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.assent</groupId>
      <artifactId>assent-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${tests.jvm}</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
