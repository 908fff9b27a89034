package io.flomd.release;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/**
 * The contents of a built Debian package, whose format {@code deb(5)} describes.
 *
 * @param control the control files by name
 * @param files the installed files by path
 */
record DebContents(Map<String, Entry> control, Map<String, Entry> files) {
    private static final int AR_MAGIC = 8;
    private static final int AR_HEADER = 60;
    private static final int TAR_BLOCK = 512;

    /** A file with its permissions, in octal. */
    record Entry(String mode, byte[] bytes) {
        String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    static DebContents of(Path deb) throws IOException {
        Map<String, byte[]> members = new TreeMap<>();
        try (DataInputStream in = new DataInputStream(Files.newInputStream(deb))) {
            in.skipNBytes(AR_MAGIC);
            while (in.available() > 0) {
                String header = new String(in.readNBytes(AR_HEADER), StandardCharsets.US_ASCII);
                int size = Integer.parseInt(header.substring(48, 58).strip());
                members.put(header.substring(0, 16).strip().replace("/", ""), in.readNBytes(size));
                in.skipNBytes(size % 2);
            }
        }
        return new DebContents(files(members.get("control.tar.gz")), files(members.get("data.tar.gz")));
    }

    /** Returns the files in a compressed archive by path, without the leading {@code ./}. */
    private static Map<String, Entry> files(byte[] tar) throws IOException {
        Map<String, Entry> files = new TreeMap<>();
        String longName = null;
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(tar))) {
            while (true) {
                byte[] header = in.readNBytes(TAR_BLOCK);
                if (header.length < TAR_BLOCK) {
                    throw new EOFException("an archive without an end");
                }
                if (header[0] == 0) {
                    return files;
                }
                int size = Integer.parseInt(text(header, 124, 12), 8);
                byte[] bytes = in.readNBytes(size);
                in.skipNBytes((TAR_BLOCK - size % TAR_BLOCK) % TAR_BLOCK);
                String name = longName != null ? longName : text(header, 0, 100);
                longName = null;
                if (header[156] == 'L') {
                    longName = text(bytes, 0, size);
                } else if (header[156] == '0') {
                    files.put(name.substring(2), new Entry(text(header, 100, 8).replaceFirst("^0+", ""), bytes));
                }
            }
        }
    }

    private static String text(byte[] bytes, int from, int length) {
        return new String(bytes, from, length, StandardCharsets.UTF_8).split("\0", 2)[0].strip();
    }
}
