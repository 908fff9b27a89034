<?xml version="1.0" encoding="UTF-8"?>
<!--
  Generates the service's bean definitions with Spring AOT (ADR-22). The goal process-aot of Spring Boot's plugin cannot be used: it would see the
  optional libraries of the starter, which the service does not have, and the settings in the environment of the build.
-->
<project name="aot">
  <property name="classes" location="${project.build.outputDirectory}"/>
  <property name="aot" location="${project.build.directory}/aot"/>

  <!-- Removes the classes of an earlier build, so that only flomd.jar contains generated classes. -->
  <target name="clean">
    <delete includeemptydirs="true">
      <fileset dir="${classes}" includes="io/flomd/**/*__*.class,org/**" erroronmissingdir="false"/>
    </delete>
  </target>

  <target name="generate" depends="clean">
    <delete dir="${aot}"/>
    <mkdir dir="${aot}"/>
    <java classname="org.springframework.boot.SpringApplicationAotProcessor" classpathref="maven.runtime.classpath" fork="true" failonerror="true"
          newenvironment="true" dir="${aot}">
      <env key="LC_ALL" value="C.UTF-8"/>
      <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
      <!-- Spring Boot registers some beans in the order of a hash set of classes. Constant identity hash codes make that order reproducible. -->
      <jvmarg line="-XX:+UnlockExperimentalVMOptions -XX:hashCode=2"/>
      <arg line="io.flomd.FlomApplication sources resources classes ${project.groupId} ${project.artifactId}"/>
    </java>
    <mkdir dir="${aot}/classes"/>
    <javac srcdir="${aot}/sources" destdir="${aot}/classes" classpathref="maven.runtime.classpath" release="17" debug="true" encoding="UTF-8"
           includeantruntime="false">
      <compilerarg line="-proc:none -Xlint:none -XDstringConcat=inline"/>
    </javac>
    <copy todir="${classes}">
      <fileset dir="${aot}/classes"/>
    </copy>
    <!-- Maven writes the permissions into flomd.jar, so they must not depend on the umask. -->
    <chmod perm="a+rX,go-w" type="both">
      <fileset dir="${classes}" includes="io/flomd/**/*__*.class,org/**"/>
    </chmod>
  </target>
</project>
