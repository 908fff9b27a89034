<?xml version="1.0" encoding="UTF-8"?>
<!-- What Maven Central requires of every POM. The build inserts these elements into each pom-template.xml as the property pom.metadata. -->
<project>
  <url>${flomd.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>${flomd.maintainer.name}</name>
      <email>${flomd.maintainer.email}</email>
    </developer>
  </developers>
  <scm>
    <url>${flomd.url}</url>
    <connection>scm:git:${flomd.url}.git</connection>
    <developerConnection>scm:git:${flomd.url}.git</developerConnection>
  </scm>
</project>
