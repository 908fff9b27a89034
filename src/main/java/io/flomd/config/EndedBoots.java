package io.flomd.config;

import io.flomd.raft.storage.BootRecord;
import io.flomd.wire.HostBoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides at the start which boots of the server's host are certainly over (ADR-28). In case of doubt, none is. */
final class EndedBoots {
    private static final Logger LOG = LoggerFactory.getLogger(EndedBoots.class);

    /**
     * Matches a mounted {@code /etc/hostname} or a layered root. These reveal Docker more reliably than
     * {@code /.dockerenv}, which stays in the disk of a virtual machine that was built from an image.
     */
    private static final Pattern CONTAINER_MOUNT = Pattern.compile("(?m)^\\S+ (/etc/hostname |/ \\S*overlay)");

    private EndedBoots() {}

    /**
     * Records the current boot in the locked data directory, and returns the ended ones.
     *
     * @param root the root of the host's file system
     */
    static List<Long> find(Path dataDirectory, Path root, Map<String, String> environment) {
        HostBoot current = HostBoot.read(root.toFile());
        try {
            if (current.boot() == 0 || isContainer(root, environment)) {
                return List.of();
            }
            String hardware = hardware(root);
            return hardware.isEmpty()
                    ? List.of()
                    : BootRecord.update(dataDirectory, current.host() + " " + hardware, current.boot());
        } catch (IOException e) {
            LOG.warn(
                    "cannot tell whether this host has rebooted, so its clients keep their promises: {}", e.toString());
            return List.of();
        }
    }

    /**
     * Returns what tells this machine from another one with a clone of its disk, or an empty string if nothing does.
     * These are the addresses of its network cards, and the firmware's UUID, which usually only root may read. Bridges
     * and other interfaces without a device are left out, because systemd derives their addresses from the machine ID.
     */
    private static String hardware(Path root) throws IOException {
        List<Path> files = new ArrayList<>(List.of(root.resolve("sys/class/dmi/id/product_uuid")));
        try (Stream<Path> interfaces = Files.list(root.resolve("sys/class/net"))) {
            interfaces
                    .filter(card -> Files.exists(card.resolve("device")))
                    .forEach(card -> files.add(card.resolve("address")));
        }
        Set<String> identifiers = new TreeSet<>();
        for (Path file : files) {
            if (Files.isReadable(file)) {
                identifiers.add(
                        Files.readString(file, StandardCharsets.ISO_8859_1).strip());
            }
        }
        return String.join(" ", identifiers).strip();
    }

    /** A container can take its name, machine ID and volume to another host while the old one keeps running. */
    private static boolean isContainer(Path root, Map<String, String> environment) throws IOException {
        return environment.containsKey("KUBERNETES_SERVICE_HOST")
                || environment.containsKey("container")
                || Files.exists(root.resolve("run/.containerenv"))
                || Files.exists(root.resolve("run/systemd/container"))
                || CONTAINER_MOUNT
                        .matcher(Files.readString(root.resolve("proc/self/mounts"), StandardCharsets.ISO_8859_1))
                        .find();
    }
}
