<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Boot application that uses all three libraries on the module path. DeployedLibrariesIT builds and runs it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>sample-modular</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <!-- Brings in the starter and the client. Real applications give it the scope test. -->
      <groupId>io.flomd</groupId>
      <artifactId>flomd-spring-boot-test</artifactId>
      <version>2.0.0</version>
    </dependency>
  </dependencies>
</project>
