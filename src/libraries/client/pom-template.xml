<?xml version="1.0" encoding="UTF-8"?>
<!-- The POM of flomd-client.jar. The build of flomd generates it from src/libraries/client/pom-template.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flomd</groupId>
  <artifactId>flomd-client</artifactId>
  <version>${project.version}</version>
  <name>flomd client</name>
  <description>Java client for flomd and other lock servers that speak the FLoM protocol; it has no dependencies</description>
  ${pom.metadata}
</project>
