package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.flomd.raft.storage.DamagedFileException;
import io.flomd.raft.storage.LogFolder;
import io.flomd.raft.storage.StartRefusedException;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests how a node opens and checks its data directory. */
@MostlyWaits
class DataDirectoryTest {
    @TempDir
    private Path root;

    @Test
    void refusesDirectoryThatIsInUseOrContainsForeignData() throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            try (DataDirectory open = DataDirectory.open(nodes.settings("n1"))) {
                open.store(open.record().prepared(new UUID(1, 2), List.of()).member());
                assertThatThrownBy(() -> DataDirectory.open(nodes.settings("n1")))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageContaining("another process is using it");
            }
            Files.move(root.resolve("n1"), root.resolve("n2"));
            assertThatThrownBy(() -> DataDirectory.open(nodes.settings("n2")))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("it belongs to node n1, but this node is n2");
            Files.createDirectories(root.resolve("n3"));
            Files.writeString(root.resolve("n3").resolve("letter.txt"), "private");
            assertThatThrownBy(() -> DataDirectory.open(nodes.settings("n3")))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("letter.txt");
        }
    }

    @Test
    void keepsMemberIdUntilDirectoryIsEmptied() throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            String first = idOf(nodes.settings("n1"));
            assertThat(first).matches("n1@[0-9a-f]{16}");
            assertThat(idOf(nodes.settings("n1"))).isEqualTo(first);
            nodes.emptyDisk("n1");
            assertThat(idOf(nodes.settings("n1"))).isNotEqualTo(first);
        }
    }

    @ParameterizedTest
    @CsvSource({"flomd, flomd/single", "flomd/single, flomd", "flomd/single/single, flomd/single"})
    void reportsDataAtNeighbouringPathAndDoesNotStartEmptyIfItAwaitsRestore(String unpacked, String used)
            throws IOException {
        try (DataDirectory backup = DataDirectory.open(singleServer(unpacked))) {
            backup.store(backup.record().prepared(new UUID(1, 2), List.of()).member());
        }
        String report = root.resolve(unpacked) + " contains data of flomd that this server does not use";
        List<String> warnings = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger(DataDirectory.class);
        appender.start();
        log.addAppender(appender);
        try {
            idOf(singleServer(used));
        } finally {
            log.detachAppender(appender);
        }
        assertThat(warnings).anyMatch(warning -> warning.contains(report));

        Files.createFile(root.resolve(unpacked).resolve("continue-alone"));
        assertThatThrownBy(() -> idOf(singleServer(used))).hasMessageContaining(report);
    }

    @Test
    void singleServerKeepsRefusingRestoreWithoutBackup() throws IOException {
        Path request =
                Files.createFile(Files.createDirectory(root.resolve("single")).resolve("continue-alone"));

        assertThatThrownBy(() -> new RatisLog(singleServer("single"), null, why -> true, (where, cause) -> {}))
                .hasMessageContaining("contains no backup");
        assertThat(request).exists();
    }

    private NodeSettings singleServer(String directory) {
        List<NodeAddress> members = List.of(new NodeAddress("n1", "127.0.0.1:0"));
        Duration second = Duration.ofSeconds(1);
        NodeSettings.Release release = new NodeSettings.Release("of the test", 2);
        return new NodeSettings("n1", members, root.resolve(directory), true, null, 0, second, second, 16_384, release);
    }

    private static String idOf(NodeSettings settings) throws IOException {
        try (DataDirectory open = DataDirectory.open(settings)) {
            return open.record().id();
        }
    }

    @Test
    void keepsMemberIdAfterUpgrade() throws IOException {
        UUID cluster = new UUID(1, 2);
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            new LogFolder(root.resolve("n1/raft/" + NodeRecord.logOf(cluster))).create();
            Path record = Files.writeString(
                    root.resolve("n1/node"),
                    "format=2\nnode=n1\nstate=MEMBER\ncluster=" + cluster + "\nmembers=\nremoval=\n");

            assertThat(idOf(nodes.settings("n1"))).isEqualTo("n1");
            assertThat(record).content().startsWith("format=2\n");

            // The member id is now stored in the node file. Editing the node name in a copy of the directory therefore
            // does not turn that copy into another member.
            Files.writeString(record, Files.readString(record).replace("node=n1", "node=n2"));
            nodes.copyDisk("n1", "n2");
            assertThatThrownBy(() -> idOf(nodes.settings("n2")))
                    .hasMessageContaining("it belongs to node n1, but this node is n2")
                    .hasMessageContaining("To restore a backup, copy it to one node only");
        }
    }

    @Test
    void deletesEmptyLogLeftByCrashDuringJoin() throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            idOf(nodes.settings("n1"));
            Path log = root.resolve("n1/raft/" + new UUID(1, 2));
            new LogFolder(log).create();
            idOf(nodes.settings("n1"));
            assertThat(log).doesNotExist();
        }
    }

    @Test
    void measuresLogSizeWhileFilesAreCreatedAndDeleted() throws Exception {
        UUID cluster = new UUID(1, 2);
        try (TestNodes nodes = new TestNodes(root, 1, null);
                DataDirectory open = DataDirectory.open(nodes.settings("n1"))) {
            Path files = Files.createDirectories(open.log().resolve(cluster.toString()));
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
                while (!isOver.get()) {
                    changeFiles(files);
                }
            });
            try {
                for (int i = 0; i < 2_000; i++) {
                    assertThat(DataDirectory.bytes(files.toFile())).isNotNegative();
                }
            } finally {
                isOver.set(true);
                changes.join();
            }
        }
    }

    private static void changeFiles(Path folder) {
        try {
            for (int i = 0; i < 10; i++) {
                Files.createFile(folder.resolve("log_" + i));
            }
            for (int i = 0; i < 10; i++) {
                Files.delete(folder.resolve("log_" + i));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void refusesDataDirectoryWrittenInFormatOfLaterRelease() throws IOException {
        try (TestNodes nodes = new TestNodes(root, 1, null)) {
            Files.writeString(Files.createDirectory(nodes.disk("n1")).resolve("node"), "format=4\nnode=n1\n");

            assertThatThrownBy(() -> idOf(nodes.settings("n1")))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageEndingWith(
                            "a later release wrote it in format 4, but this release supports formats up to 3");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "format=x\n", "format=3\nid=n1@01\nstate=LOST\n", "format=3\nid=n1@01\nstate=MEMBER\n"})
    void reportsMalformedNodeIdentityFileAsDamaged(String content) throws IOException {
        try (TestNodes nodes = new TestNodes(root, 1, null)) {
            Path record =
                    Files.writeString(Files.createDirectory(nodes.disk("n1")).resolve("node"), content);

            assertThatThrownBy(() -> idOf(nodes.settings("n1")))
                    .isInstanceOf(DamagedFileException.class)
                    .hasMessageStartingWith(record + " is damaged");
        }
    }

    @Test
    void migratesRaftLogOfOlderReleaseOnlyAfterNodeJoinsCluster() throws IOException {
        UUID cluster = new UUID(1, 2);
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            Path earlierLog = root.resolve("n1/log/" + cluster);
            new LogFolder(earlierLog).create();
            String content = "format=1\nnode=n1\nstate=MEMBER\ncluster=" + cluster + "\nmembers=\n";
            Path record = Files.writeString(root.resolve("n1/node"), content);

            try (DataDirectory directory = DataDirectory.open(nodes.settings("n1"))) {
                assertThat(directory.record().state()).isEqualTo(NodeRecord.State.EARLIER);
                assertThat(record).hasContent(content);
                assertThat(earlierLog).exists();

                directory.store(directory.record().member());

                assertThat(earlierLog.getParent()).doesNotExist();
                assertThat(directory.logOf(cluster).resolve("current/raft-meta"))
                        .exists();
            }
        }
    }
}
