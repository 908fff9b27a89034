package io.flomd.raft.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers in which boots of its host a data directory was used. The list counts only on the same host and in the same
 * file, because the host of a copy's original may still be running. A second file, the seal, therefore stores the host
 * together with the list's inode and change time, which no copying program can preserve.
 */
public final class BootRecord {
    /** Older boots matter if the host reboots again before its cluster has had a majority. */
    static final int MAX_BOOTS = 8;

    private static final String LIST = "node.boots";
    private static final String SEAL = "node.boots-seal";

    private BootRecord() {}

    /**
     * Adds the current boot, and returns the earlier boots of this host, newest first. The caller must have locked the
     * directory.
     *
     * @param host identifies the host and its hardware, in one line of ASCII
     */
    public static List<Long> update(Path directory, String host, long boot) throws IOException {
        List<Long> ended =
                read(directory, host).stream().filter(known -> known != boot).toList();
        String list = Stream.concat(Stream.of(boot), ended.stream())
                .limit(MAX_BOOTS)
                .map(known -> known + "\n")
                .collect(Collectors.joining());
        DurableFiles.write(directory.resolve(LIST), list.getBytes(StandardCharsets.ISO_8859_1));
        DurableFiles.write(directory.resolve(SEAL), seal(directory, host).getBytes(StandardCharsets.ISO_8859_1));
        return ended;
    }

    private static List<Long> read(Path directory, String host) throws IOException {
        try {
            if (!Files.readString(directory.resolve(SEAL), StandardCharsets.ISO_8859_1)
                    .equals(seal(directory, host))) {
                return List.of();
            }
            return Files.readAllLines(directory.resolve(LIST), StandardCharsets.ISO_8859_1).stream()
                    .map(Long::valueOf)
                    .toList();
        } catch (NoSuchFileException | NumberFormatException missingOrDamaged) {
            return List.of();
        }
    }

    /** The device number is left out, because a reboot can change it. */
    private static String seal(Path directory, String host) throws IOException {
        Path list = directory.resolve(LIST);
        return host + " " + Files.getAttribute(list, "unix:ino") + " " + Files.getAttribute(list, "unix:ctime") + "\n";
    }
}
