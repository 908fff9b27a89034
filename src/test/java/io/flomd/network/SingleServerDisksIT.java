package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.BackupCommands;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real single server on a small file system that is mounted {@code noexec}. */
@Tag("system")
@Tag("together")
class SingleServerDisksIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int PORT = 28_015;
    private static final String NUMBER = "flom -a 127.0.0.1 -d 0 -r '_s_invoice[1]' -i 1d -- echo";
    private static final String NIGHTLY =
            "flom -a 127.0.0.1 -d 0 -r /nightly -o 0 --keep=50m --quiet --busy-status=0 -- echo ran";
    private static final String FILES = "find disk/single -type f -exec md5sum {} + | sort";

    @TempDir
    private Path folder;

    private NetworkNamespaces namespaces;
    private Host host;
    private Path disk;

    @BeforeEach
    void mountDisk() throws IOException {
        SystemRequirements.requireNamespaces("ip", "sysctl", "mount", "tar", "flock");
        disk = Files.createDirectory(folder.resolve("disk"));
        Commands.run(List.of("mount", "-t", "tmpfs", "-o", "size=16m,noexec", "flomd-test", disk.toString()));
        namespaces = new NetworkNamespaces();
        host = namespaces.host("server");
    }

    @AfterEach
    void unmountDisk() {
        if (namespaces != null) {
            namespaces.close();
            Commands.run(List.of("umount", "--lazy", disk.toString()));
        }
    }

    @Test
    void keepsItsDataThroughStartOnFullDiskAndThroughBackupAndRestoreOfManual() throws IOException {
        try (RunningProcess server = launch()) {
            awaitStart(server);
            assertThat(shell(NUMBER + "; " + NIGHTLY)).isEqualTo("1\nran");
        }
        String before = shell(FILES);
        shell("! cat /dev/zero >disk/filler");
        try (RunningProcess server = launch()) {
            server.await("the cause", LIMIT, line -> line.contains("No space left on device"));
            assertThat(server.awaitEnd(LIMIT)).isOne();
        }
        assertThat(shell(FILES)).isEqualTo(before);
        shell("rm disk/filler");

        BackupCommands manual = BackupCommands.ofManual();
        shell(manual.backUp() + "rm -r disk/single/*" + manual.restore());
        // No job is running, so the wait for promised holders is skipped.
        try (RunningProcess server = launch("flom.cluster.restart-grace=0s")) {
            awaitStart(server);
            assertThat(shell(NUMBER + "; " + NIGHTLY)).isEqualTo("2");
            assertThat(server.text()).contains("restored the backup");
        }
    }

    @Test
    @Tag("release")
    void restoredServerOutwaitsHolderWithPromiseEvenIfItIsRestarted() throws IOException {
        BackupCommands manual = BackupCommands.ofManual();
        try (RunningProcess server = launch()) {
            awaitStart(server);
            shell(NUMBER);
        }
        shell(manual.backUp());
        // Only this server has the socket, so the holder cannot learn of its loss from the restored one.
        try (RunningProcess server =
                launch("flom.cluster.restart-grace=1m", "flom.daemon.socket-name=" + folder + "/socket")) {
            awaitStart(server);
            shell("flom -s socket -d 0 -r /job -- flock guard sh -c 'touch began; sleep 600' >holder 2>&1 &"
                    + " until [ -e began ]; do sleep 0.1; done");
            server.process().toHandle().destroy();
            server.await("its promise", LIMIT, line -> line.contains("1 clients keep their locks"));
            assertThat(server.awaitEnd(LIMIT)).isZero();
        }
        String probe = "sh -c 'flock -n guard echo alone || echo overlap'";
        assertThat(shell(probe)).isEqualTo("overlap");
        shell(manual.restore());
        try (RunningProcess server = launch("flom.cluster.restart-grace=1m")) {
            awaitStart(server);
            assertThat(server.text()).contains("restored the backup", "clients must wait for");
        }
        try (RunningProcess server = launch("flom.cluster.restart-grace=1m")) {
            awaitStart(server);
            assertThat(shell(probe)).as("when the server has started").isEqualTo("overlap");
            assertThat(shell("flom -a 127.0.0.1 -r /job -- " + probe + " 2>waiter"))
                    .isEqualTo("alone");
        }
    }

    @Test
    void quickStartWorksWhenTemporaryDirectoryIsNoexec() {
        assertThat(
                        shell(
                                "TMPDIR=$PWD/disk FLOM_JAVA_OPTS=-Djava.io.tmpdir=$PWD/disk flom -d 5s -r /backup -- echo got it"))
                .contains("one is being started")
                .endsWith("got it");
    }

    private RunningProcess launch(String... more) {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add("flom.cluster.data-directory=" + disk.resolve("single"));
        settings.add("flom.admin.token-directory=");
        return FlomdServer.launch(host, PORT, settings.toArray(String[]::new));
    }

    private static void awaitStart(RunningProcess server) {
        server.await("that it is up", LIMIT, line -> line.contains("is up after"));
    }

    /** Runs commands on the server's host. The test starts and stops the server itself, so systemctl does nothing. */
    private String shell(String commands) {
        try (RunningProcess shell = host.start(
                "env",
                "--chdir=" + folder,
                "HOME=" + folder,
                "FLOM_JAR=" + PackagedService.JARS.resolve("flom.jar"),
                "PATH=" + Path.of("src", "main", "scripts").toAbsolutePath() + ":" + System.getenv("PATH"),
                "sh",
                "-ec",
                "systemctl() { :; }\n" + commands.replace("/var/lib/flomd", disk.toString()) + "\necho end")) {
            shell.await("its end", LIMIT, "end"::equals);
            return shell.text().replaceFirst("\n?end$", "");
        }
    }
}
