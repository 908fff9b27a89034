<?xml version="1.0" encoding="UTF-8"?>
<!-- The POM of flomd-spring-boot-test.jar. The build of flomd generates it from src/libraries/test/pom-template.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flomd</groupId>
  <artifactId>flomd-spring-boot-test</artifactId>
  <version>${project.version}</version>
  <name>flomd test</name>
  <description>An embedded flomd server for the tests of applications that use the starter</description>
  ${pom.metadata}
  <dependencies>
    <dependency>
      <groupId>io.flomd</groupId>
      <artifactId>flomd-spring-boot-starter</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
