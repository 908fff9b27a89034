<?xml version="1.0" encoding="UTF-8"?>
<!-- The coordinates of target/flomd-spring-boot-starter.jar. Versions are put in by the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flomd</groupId>
  <artifactId>flomd-spring-boot-starter</artifactId>
  <version>@version@</version>
  <name>flomd starter</name>
  <description>Locks of flomd for Spring Boot: LockRegistry, ShedLock, leader election, @Locked</description>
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
      <artifactId>flomd-client</artifactId>
      <version>@version@</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <version>@spring-boot@</version>
    </dependency>
  </dependencies>
</project>
