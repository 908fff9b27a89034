package io.flomd.raft.storage;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** Parses the small text files in a data directory. */
public final class PropertiesFile {
    private PropertiesFile() {}

    public static Properties values(byte[] bytes) {
        Properties values = new Properties();
        try {
            values.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return values;
    }
}
