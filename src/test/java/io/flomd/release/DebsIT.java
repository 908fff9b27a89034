package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the contents of the built Debian packages. */
class DebsIT {
    @TempDir
    private Path folder;

    @Test
    void flomPackageInstallsCommandWithItsManPageAndConfigurationFile() throws IOException {
        DebContents deb = DebContents.of(Path.of("target", "flom.deb"));
        assertThat(deb.files())
                .containsKeys(
                        "usr/share/flom/flom.jar",
                        "usr/share/bash-completion/completions/flom",
                        "usr/share/man/man1/flom.1.gz",
                        "usr/share/doc/flom/copyright",
                        "usr/share/doc/flom/changelog.gz");
        assertThat(deb.files().get("usr/bin/flom").mode()).isEqualTo("755");
        assertThat(deb.files().get("etc/flom.conf").text())
                .contains("\nUnicastAddress=127.0.0.1\n")
                .contains("\nLifespan=0\n");
        assertThat(deb.control().get("conffiles").text()).isEqualTo("/etc/flom.conf\n");
    }

    @Test
    void serverPackageInstallsSystemdService() throws IOException {
        DebContents deb = DebContents.of(Path.of("target", "flomd.deb"));
        assertThat(deb.files().get("usr/share/flomd/bin/flomd").mode()).isEqualTo("755");
        assertThat(deb.files().get("usr/lib/systemd/system/flomd.service").text())
                .contains("\nExecStart=/usr/share/flomd/bin/flomd\n")
                .doesNotContain("/opt/");
        assertThat(deb.control().get("conffiles").text().lines())
                .containsExactlyInAnyOrder(
                        "/etc/default/flomd", "/etc/flomd/application.yml", "/etc/needrestart/conf.d/flomd.conf");
        assertThat(deb.files().get("etc/needrestart/conf.d/flomd.conf").text())
                .contains("\n$nrconf{override_rc}{qr(^flomd\\.service$)} = 0;\n");
        try (JarContents jar = new JarContents(Path.of("target", "flomd.jar"))) {
            List<String> libraries = jar.names().stream()
                    .filter(name -> name.startsWith("BOOT-INF/lib/") && !name.contains("jarmode"))
                    .map(name -> name.replace("BOOT-INF", "usr/share/flomd"))
                    .toList();
            assertThat(deb.files())
                    .containsKey("usr/share/flomd/flomd.jar")
                    .containsKeys(libraries.toArray(new String[0]));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"flom", "flomd"})
    void maintainerScriptsAreExecutableAndValidShell(String name) throws Exception {
        Map<String, DebContents.Entry> control =
                DebContents.of(Path.of("target", name + ".deb")).control();
        assertThat(control.get("control").text())
                .startsWith("Package: " + name + "\n")
                .doesNotContain("[[");
        for (String script : List.of("postinst", "prerm")) {
            DebContents.Entry entry = control.get(script);
            assertThat(entry.mode()).isEqualTo("755");
            Path file = Files.write(folder.resolve(script), entry.bytes());
            assertThat(new ProcessBuilder("sh", "-n", file.toString())
                            .inheritIO()
                            .start()
                            .waitFor())
                    .isZero();
        }
    }
}
