<?xml version="1.0" encoding="UTF-8"?>
<!-- The POM of flomd-spring-boot-starter.jar. The build of flomd generates it from src/libraries/starter/pom-template.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flomd</groupId>
  <artifactId>flomd-spring-boot-starter</artifactId>
  <version>${project.version}</version>
  <name>flomd starter</name>
  <description>Spring Boot starter for flomd: @Locked, ShedLock, LockRegistry and leader election</description>
  ${pom.metadata}
  <dependencies>
    <dependency>
      <groupId>io.flomd</groupId>
      <artifactId>flomd-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <version>${spring-boot.version}</version>
    </dependency>
  </dependencies>
</project>
