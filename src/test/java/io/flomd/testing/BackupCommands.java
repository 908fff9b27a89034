package io.flomd.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The commands with which the manual backs up and restores a single server. */
public record BackupCommands(String backUp, String restore) {
    public static BackupCommands ofManual() throws IOException {
        String page = Files.readString(Path.of("src", "docs", "install.md"));
        String[] parts = page.substring(page.indexOf("### Back up and restore")).split("```", -1);
        return new BackupCommands(parts[1], parts[3]);
    }
}
