<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.assent</groupId>
    <artifactId>assent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>assent-integration-tests</artifactId>
  <name>Assent: integration tests</name>

  <properties>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- These tests spend half their time waiting for elections and timeouts. Two forks left a third of two cores
         idle. -->
    <tests.forks>3</tests.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.assent</groupId>
      <artifactId>assent-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.assent</groupId>
      <artifactId>assent-demo</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The project of the plain Java tutorial. -->
      <groupId>com.example</groupId>
      <artifactId>shop</artifactId>
      <version>1</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-simple</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- ArchitectureTest checks its classes too. -->
      <groupId>dev.assent</groupId>
      <artifactId>assent-verify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- Class data sharing archives speed up the many starts of nodes and services. -->
            <assent.class-archives>${project.build.directory}/class-archives</assent.class-archives>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Kills each process, and pauses the leader, at every step of a commit and of an abort. -->
      <id>kill-matrix</id>
      <properties>
        <included.tests>kill-matrix</included.tests>
        <excluded.tests></excluded.tests>
      </properties>
    </profile>
    <profile>
      <!-- Injects process, server and connection failures and manual interventions at every step of a branch, on
           real databases. -->
      <id>database-matrix</id>
      <properties>
        <included.tests>database-matrix</included.tests>
        <excluded.tests></excluded.tests>
      </properties>
    </profile>
    <profile>
      <!-- Fails all coordinators, the services and the network at every step of a three-phase commit. -->
      <id>three-phase-matrix</id>
      <properties>
        <included.tests>three-phase-matrix</included.tests>
        <excluded.tests></excluded.tests>
      </properties>
    </profile>
  </profiles>

</project>
