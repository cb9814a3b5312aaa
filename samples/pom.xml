<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.assent</groupId>
    <artifactId>assent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>assent-samples</artifactId>
  <packaging>pom</packaging>
  <name>Assent: samples</name>

  <modules>
    <module>first-transaction</module>
    <module>demo</module>
    <module>how-to</module>
  </modules>

  <profiles>
    <profile>
      <!-- The launcher sets skipAdapters, so that it does not download Spring. -->
      <id>adapters</id>
      <activation>
        <property>
          <name>!skipAdapters</name>
        </property>
      </activation>
      <modules>
        <module>spring-bank</module>
        <module>spring-shop</module>
      </modules>
    </profile>
  </profiles>
</project>
