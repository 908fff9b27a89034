<?xml version="1.0" encoding="UTF-8"?>
<!-- The coordinates of target/flomd-spring-boot-test.jar. Versions are put in by the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flomd</groupId>
  <artifactId>flomd-spring-boot-test</artifactId>
  <version>@version@</version>
  <name>flomd test</name>
  <description>A lock service in the JVM of a test, for applications with the starter of flomd</description>
  <url>@url@</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <scm>
    <url>@url@</url>
  </scm>
  <dependencies>
    <dependency>
      <groupId>io.flomd</groupId>
      <artifactId>flomd-spring-boot-starter</artifactId>
      <version>@version@</version>
    </dependency>
  </dependencies>
</project>
