package io.flomd.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Computes the checksums in a golden log. A line is a comment, a term with an entry in hexadecimal, or an equals sign
 * with the checksum of the replicated state. {@code golden-results.sh} runs this class with the code of a release.
 */
public final class LogReplay {
    private LogReplay() {}

    /** Replaces the checksums in the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        Files.write(file, withChecksums(Files.readAllLines(file)));
    }

    public static List<String> withChecksums(List<String> lines) {
        TableReplica table = new TableReplica((command, effects) -> {});
        List<String> replayed = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.split(" ", 2);
            boolean isChecksum = words[0].equals("=");
            if (!isChecksum && !words[0].equals("#")) {
                table.apply(Long.parseLong(words[0]), HexFormat.of().parseHex(words[1]));
            }
            replayed.add(isChecksum ? "= " + Long.toHexString(table.checksum()) : line);
        }
        return replayed;
    }
}
