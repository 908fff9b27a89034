package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.wire.HostBoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Tests that only a reboot of the same host with the same data directory ends a boot. */
class EndedBootsTest {
    private static final String BOOT_ID = "proc/sys/kernel/random/boot_id";
    private static final List<String> FILES = List.of("node.boots", "node.boots-seal");

    @TempDir
    Path root;

    @TempDir
    Path data;

    private Map<String, String> environment = Map.of();
    private long reboots;

    @BeforeEach
    void createHost() throws IOException {
        write("etc/machine-id", "0123456789abcdef0123456789abcdef");
        write("proc/sys/kernel/hostname", "web1");
        write("proc/self/mounts", "/dev/vda / ext4 rw 0 0\noverlay /var/lib/docker/merged overlay rw 0 0");
        write("sys/class/net/eth0/device/vendor", "0x1af4");
        write("sys/class/net/eth0/address", "52:54:00:00:00:01");
        write(BOOT_ID, new UUID(0, 0).toString());
    }

    private void write(String file, String line) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), line + "\n");
    }

    private List<Long> start() {
        return EndedBoots.find(data, root, environment);
    }

    private List<Long> reboot() throws IOException {
        write(BOOT_ID, new UUID(0, ++reboots).toString());
        return start();
    }

    private long boot() {
        return HostBoot.read(root.toFile()).boot();
    }

    @Test
    void digestIsThatOfTheProtocol() {
        assertThat(boot()).isEqualTo(58166180685841959L);
    }

    @Test
    void rebootEndsBootButRestartDoesNot() throws IOException {
        long first = boot();
        assertThat(start()).isEmpty();
        assertThat(start()).isEmpty();
        assertThat(reboot()).containsExactly(first);
        assertThat(start()).containsExactly(first);
    }

    @Test
    void remembersEightBoots() throws IOException {
        long first = boot();
        start();
        for (int count = 1; count <= 8; count++) {
            assertThat(reboot()).hasSize(count).contains(first);
        }
        assertThat(reboot()).hasSize(8).doesNotContain(first);
    }

    @ParameterizedTest
    @CsvSource({
        "etc/machine-id, ffffffffffffffffffffffffffffffff",
        "proc/sys/kernel/hostname, web2",
        "sys/class/net/eth0/address, 52:54:00:00:00:02",
        "sys/class/dmi/id/product_uuid, 00000000-0000-0000-0000-000000000002"
    })
    void anotherHostEndsNothing(String file, String content) throws IOException {
        start();
        write(file, content);
        assertThat(reboot()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "etc/machine-id, ''",
        "etc/machine-id, uninitialized",
        "proc/sys/kernel/hostname, ''",
        "run/.containerenv, ''",
        "run/systemd/container, lxc",
        "proc/self/mounts, overlay / overlay rw 0 0",
        "proc/self/mounts, /dev/vda /etc/hostname btrfs rw 0 0"
    })
    void unknownHostOrContainerEndsNothing(String file, String content) throws IOException {
        write(file, content);
        start();
        assertThat(reboot()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"KUBERNETES_SERVICE_HOST", "container"})
    void variableOfAContainerEndsNothing(String name) throws IOException {
        environment = Map.of(name, "set");
        start();
        assertThat(reboot()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"etc/machine-id", BOOT_ID, "proc/self/mounts"})
    void missingFileEndsNothing(String file) throws IOException {
        start();
        reboot();
        Files.delete(root.resolve(file));
        assertThat(start()).isEmpty();
    }

    @Test
    void interfaceWithoutDeviceIdentifiesNoMachine() throws IOException {
        FileSystemUtils.deleteRecursively(root.resolve("sys/class/net/eth0/device"));
        start();
        assertThat(reboot()).isEmpty();
    }

    @Test
    void newAddressOfABridgeDoesNotHideAReboot() throws IOException {
        write("sys/class/net/docker0/address", "02:42:00:00:00:01");
        start();
        write("sys/class/net/docker0/address", "02:42:00:00:00:02");
        assertThat(reboot()).hasSize(1);
    }

    @Test
    void copiedDirectoryEndsNothing(@TempDir Path copy) throws IOException {
        start();
        for (String file : FILES) {
            Files.copy(data.resolve(file), copy.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        data = copy;
        assertThat(reboot()).isEmpty();
    }

    @Test
    void restoreIntoTheSameInodeEndsNothing() throws IOException {
        start();
        Path list = data.resolve(FILES.get(0));
        Object written = Files.getAttribute(list, "unix:ctime");
        // The clock of a file system advances in steps.
        await().until(() ->
                !written.equals(Files.getAttribute(Files.write(list, Files.readAllBytes(list)), "unix:ctime")));
        assertThat(reboot()).isEmpty();
    }

    @Test
    void damagedRecordEndsNothingAndIsReplaced() throws IOException {
        start();
        for (String file : FILES) {
            Files.write(data.resolve(file), new byte[] {-1, 0});
            assertThat(reboot()).isEmpty();
            assertThat(reboot()).hasSize(1);
        }
    }
}
