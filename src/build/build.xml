<?xml version="1.0" encoding="UTF-8"?>
<!-- The steps of the build that have no Maven plugin of their own. Called by pom.xml, with its properties. -->
<project name="flomd">
  <property name="classes" location="${project.build.outputDirectory}"/>
  <property name="stage" location="${project.build.directory}/stage"/>
  <property name="packages" location="${project.build.directory}/packages"/>
  <property name="debian" location="${basedir}/src/build/debian"/>

  <!--
    What a program needs to talk to the server: the client library, the messages, and the values that both name. It is closed: SampleProjectsIT fails if a class here uses one that is not here and not in the JDK.
  -->
  <patternset id="client">
    <include name="io/flomd/client/**"/>
    <include name="io/flomd/wire/**"/>
    <include name="io/flomd/resource/**"/>
    <include name="io/flomd/text/**"/>
    <include name="io/flomd/tls/**"/>
    <include name="io/flomd/http/**"/>
    <include name="io/flomd/json/**"/>
    <!-- What the library had there in its first release, for programs that were written for it. -->
    <include name="io/flomd/lock/**"/>
  </patternset>

  <!-- git.properties where git-commit-id-maven-plugin had no .git to read. -->
  <target name="look.for.git">
    <condition property="has.git">
      <available file="${basedir}/.git"/>
    </condition>
  </target>

  <target name="commit" depends="look.for.git" unless="has.git">
    <echo file="${classes}/git.properties" encoding="ISO-8859-1">git.commit.id.full=${flomd.commit}&#10;</echo>
  </target>

  <!-- The CycloneDX plugin works online only. With mvn -o the jars are made without what depends on it. -->
  <condition property="has.bill">
    <available file="${project.build.directory}/sbom/application.cdx.xml"/>
  </condition>

  <!-- Sets a property to one line for each shaded library. In the line, \1 to \4 are its group, name, version and licence. -->
  <macrodef name="shaded.libraries">
    <attribute name="property"/>
    <attribute name="line"/>
    <sequential>
      <loadfile property="@{property}" srcfile="${basedir}/src/build/shaded-libraries.txt" encoding="UTF-8">
        <filterchain>
          <tokenfilter delimoutput="\n">
            <containsregex pattern="^([^#:]+):(.+):(.+) (.+)$" replace="@{line}"/>
          </tokenfilter>
        </filterchain>
      </loadfile>
    </sequential>
  </macrodef>

  <target name="bill" if="has.bill">
    <shaded.libraries property="shaded.components" line='{"type": "library", "bom-ref": "pkg:maven/\1/\2@\3", "group": "\1", "name": "\2", "version": "\3", "scope": "required", "licenses": [{"license": {"id": "\4"}}], "purl": "pkg:maven/\1/\2@\3", "properties": [{"name": "flomd:shaded-in", "value": "ratis-thirdparty-misc"}]},'/>
    <shaded.libraries property="shaded.references" line='"pkg:maven/\1/\2@\3",'/>
    <shaded.libraries property="shaded.lines" line="\1:\2:\3  \4  (inside ratis-thirdparty-misc)"/>
    <copy file="${project.build.directory}/sbom/application.cdx.json" todir="${classes}/META-INF/sbom" overwrite="true" encoding="UTF-8">
      <filterchain>
        <tokenfilter>
          <filetokenizer/>
          <replaceregex pattern='(?m)^  "components" : \[' replace="\0&#10;${shaded.components}"/>
          <replaceregex pattern='(/ratis-thirdparty-misc@[^"]*",\s*"dependsOn" : \[) ' replace="\1&#10;${shaded.references}"/>
          <!-- JSON allows no comma after the last reference. -->
          <replaceregex pattern='",\n]' replace='"]'/>
        </tokenfilter>
      </filterchain>
    </copy>
    <xslt in="${project.build.directory}/sbom/application.cdx.xml" out="${classes}/META-INF/licenses/THIRD-PARTY.txt"
          style="${basedir}/src/build/third-party.xsl" force="true"/>
    <echo file="${classes}/META-INF/licenses/THIRD-PARTY.txt" append="true" encoding="UTF-8" message="${shaded.lines}"/>
  </target>

  <!-- Into the classes, so that they are in every jar: bill of materials, list of third parties, licences. -->
  <target name="licences" depends="bill">
    <copy file="${basedir}/LICENSE" todir="${classes}/META-INF"/>
    <copy file="${basedir}/LICENSE" tofile="${classes}/META-INF/licenses/Apache-2.0.txt"/>
    <copy todir="${classes}/META-INF/licenses">
      <fileset dir="${basedir}/src/build/licenses"/>
    </copy>
    <copy todir="${classes}/META-INF/licenses">
      <fileset dir="${project.build.directory}/licences"/>
      <regexpmapper from="^(.*)[/\\]META-INF[/\\](?:.*[/\\])?([^/\\]*)$$" to="\1/\2"/>
    </copy>
  </target>

  <!-- Writes target/NAME.jar with the licence. Ant sorts the entries, and gives all the same time and permissions. -->
  <macrodef name="make.jar">
    <attribute name="name"/>
    <attribute name="compress" default="true"/>
    <element name="contents" implicit="true"/>
    <sequential>
      <delete file="${project.build.directory}/@{name}.jar"/>
      <jar destfile="${project.build.directory}/@{name}.jar" compress="@{compress}" modificationtime="${project.build.outputTimestamp}">
        <manifest>
          <!-- Ant would name the version of the JDK. -->
          <attribute name="Created-By" value="Apache Ant"/>
          <attribute name="Implementation-Title" value="@{name}"/>
          <attribute name="Implementation-Version" value="${project.version}"/>
        </manifest>
        <fileset dir="${classes}" includes="META-INF/LICENSE"/>
        <contents/>
      </jar>
    </sequential>
  </macrodef>

  <!-- The jars beside flomd.jar: the library, the command, the starter, the lock service for tests, and sources. -->
  <target name="jars" depends="licences">
    <delete dir="${stage}"/>
    <copy todir="${stage}/client">
      <fileset dir="${classes}">
        <patternset refid="client"/>
      </fileset>
    </copy>
    <copy file="${classes}/git.properties" todir="${stage}/client/META-INF/io.flomd.client"/>
    <!-- Only the library is a module, for jlink. -->
    <javac srcdir="${basedir}/src/build/client-module" destdir="${stage}/client" release="17" includeantruntime="false">
      <compilerarg value="--patch-module"/>
      <compilerarg value="io.flomd.client=${stage}/client"/>
    </javac>
    <make.jar name="flomd-client">
      <fileset dir="${stage}/client"/>
    </make.jar>
    <make.jar name="flomd-client-sources">
      <fileset dir="${basedir}/src/main/java">
        <patternset refid="client"/>
      </fileset>
      <fileset dir="${basedir}/src/build/client-module"/>
    </make.jar>

    <!-- Stored, because it is opened at every start. -->
    <make.jar name="flom" compress="false">
      <manifest>
        <attribute name="Main-Class" value="io.flomd.cli.FlomCommand"/>
      </manifest>
      <!-- Descriptions of the module and of packages are for programs that are compiled against the library. -->
      <fileset dir="${stage}/client" excludes="module-info.class,**/package-info.class"/>
      <fileset dir="${classes}" includes="io/flomd/cli/**,io/flomd/flomconf/**,io/flomd/signal/**,git.properties" excludes="**/package-info.class"/>
    </make.jar>

    <!-- What Spring Boot 4 has elsewhere. Spring Boot's support of Docker Compose would look for a compose.yaml when a test starts the service. -->
    <mkdir dir="${stage}/starter"/>
    <javac srcdir="${basedir}/src/build/spring-boot-3:${basedir}/src/build/containers" destdir="${stage}/starter" release="17" debug="true" includeantruntime="false">
      <compilerarg value="-parameters"/>
      <classpath>
        <fileset dir="${project.build.directory}/starter-libraries"/>
        <path refid="maven.compile.classpath"/>
      </classpath>
    </javac>
    <make.jar name="flomd-spring-boot-starter">
      <manifest>
        <attribute name="Automatic-Module-Name" value="io.flomd.spring"/>
      </manifest>
      <fileset dir="${classes}" includes="io/flomd/spring/**"/>
      <fileset dir="${stage}/starter"/>
      <!-- Not in the classes: the service would start a client of itself. -->
      <fileset dir="${basedir}/src/build/starter"/>
    </make.jar>
    <make.jar name="flomd-spring-boot-starter-sources">
      <fileset dir="${basedir}/src/main/java" includes="io/flomd/spring/**"/>
      <fileset dir="${basedir}/src/build/spring-boot-3"/>
      <fileset dir="${basedir}/src/build/containers"/>
      <fileset dir="${basedir}/src/build/starter"/>
    </make.jar>

    <make.jar name="flomd-spring-boot-test">
      <fileset dir="${classes}">
        <include name="io/flomd/embedded/**"/>
        <!-- The lock service, without what is in the library already. -->
        <include name="io/flomd/access/**"/>
        <include name="io/flomd/engine/**"/>
        <include name="io/flomd/table/**"/>
        <include name="io/flomd/observability/ClientLog.*"/>
        <include name="io/flomd/observability/MeterNames.*"/>
        <include name="io/flomd/observability/RequestTraces*"/>
        <include name="io/flomd/server/**"/>
      </fileset>
      <fileset dir="${basedir}/src/build/test"/>
    </make.jar>

    <!-- Maven writes permissions into flomd.jar. They shall not depend on the umask of whoever builds. -->
    <chmod perm="644" type="file">
      <fileset dir="${classes}"/>
    </chmod>
    <chmod perm="755" type="dir">
      <dirset dir="${classes}"/>
    </chmod>
    <copy todir="${project.build.directory}" overwrite="true">
      <fileset dir="${basedir}/src/build" includes="*-pom.xml"/>
      <filterset>
        <filter token="version" value="${project.version}"/>
        <filter token="url" value="${flomd.url}"/>
        <filter token="spring-boot" value="${spring-boot.version}"/>
      </filterset>
    </copy>
  </target>

  <!-- What the Debian packages install: packages/flom and packages/flomd. Of these, programs are in folders named bin. -->
  <target name="packages">
    <delete dir="${packages}"/>
    <copy file="${basedir}/src/main/scripts/flom" todir="${packages}/flom/usr/bin"/>
    <copy file="${basedir}/src/main/scripts/flom-archive" todir="${packages}/flom/usr/share/flom/bin"/>
    <copy file="${project.build.directory}/flom.jar" todir="${packages}/flom/usr/share/flom"/>
    <copy file="${basedir}/src/main/completions/flom" todir="${packages}/flom/usr/share/bash-completion/completions"/>
    <copy file="${debian}/flom.conf" todir="${packages}/flom/etc"/>
    <mkdir dir="${packages}/flom/usr/share/man/man1"/>
    <gzip src="${basedir}/src/main/man/flom.1" destfile="${packages}/flom/usr/share/man/man1/flom.1.gz"/>

    <java jar="${project.build.directory}/flomd.jar" fork="true" failonerror="true">
      <jvmarg line="-Djarmode=tools -Duser.timezone=UTC -XX:TieredStopAtLevel=1"/>
      <arg line="extract --destination"/>
      <arg file="${packages}/flomd/usr/share/flomd"/>
    </java>
    <copy todir="${packages}/flomd/usr/share/flomd/bin">
      <fileset dir="${basedir}/src/main/scripts" includes="flomd*"/>
    </copy>
    <copy file="${basedir}/src/main/systemd/flomd.service" todir="${packages}/flomd/usr/lib/systemd/system">
      <filterchain>
        <replacestring from="/opt/flomd" to="/usr/share/flomd"/>
      </filterchain>
    </copy>
    <copy file="${basedir}/src/main/systemd/needrestart.conf" tofile="${packages}/flomd/etc/needrestart/conf.d/flomd.conf"/>
    <copy file="${debian}/application.yml" todir="${packages}/flomd/etc/flomd"/>
    <copy file="${debian}/default" tofile="${packages}/flomd/etc/default/flomd"/>
    <copy file="${basedir}/application.yml" todir="${packages}/flomd/usr/share/doc/flomd"/>

    <property name="ant.tstamp.now.iso" value="${project.build.outputTimestamp}"/>
    <tstamp>
      <format property="changelog.date" pattern="EEE, dd MMM yyyy HH:mm:ss Z" locale="en,US" timezone="UTC"/>
    </tstamp>
    <package.documents name="flom"/>
    <package.documents name="flomd"/>
  </target>

  <macrodef name="package.documents">
    <attribute name="name"/>
    <sequential>
      <copy file="${debian}/copyright" todir="${packages}/@{name}/usr/share/doc/@{name}"/>
      <copy file="${debian}/@{name}.overrides" tofile="${packages}/@{name}/usr/share/lintian/overrides/@{name}"/>
      <copy file="${debian}/changelog" tofile="${project.build.directory}/changelog" overwrite="true">
        <filterset>
          <filter token="package" value="@{name}"/>
          <filter token="version" value="${project.version}"/>
          <filter token="maintainer" value="${flomd.maintainer.name} &lt;${flomd.maintainer.email}&gt;"/>
          <filter token="date" value="${changelog.date}"/>
        </filterset>
      </copy>
      <gzip src="${project.build.directory}/changelog" destfile="${packages}/@{name}/usr/share/doc/@{name}/changelog.gz"/>
    </sequential>
  </macrodef>
</project>
