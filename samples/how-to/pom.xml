<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.assent</groupId>
    <artifactId>assent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>assent-how-to</artifactId>
  <name>Assent: examples of the how-to guides</name>

  <properties>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <tests.forks>2</tests.forks>
  </properties>

  <dependencies>
    <dependency>
      <!-- Provides the gRPC contracts that the examples call, the SDK and the test kit. -->
      <groupId>dev.assent</groupId>
      <artifactId>assent-demo</artifactId>
    </dependency>
    <dependency>
      <!-- Needed only to compile the documentation examples. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
