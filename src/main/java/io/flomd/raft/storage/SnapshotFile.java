package io.flomd.raft.storage;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a snapshot file. The file begins with a magic number. Each segment follows as its length, its
 * CRC-32C and its content. A length of 0 marks the end.
 */
public final class SnapshotFile implements Iterator<byte[]>, AutoCloseable {
    private static final int VERSION = 1;
    /** "flomsnp", with the version in the last byte. */
    private static final long MAGIC = 0x666C6F6D736E7000L | VERSION;
    /** An upper bound on a segment's length, so that a corrupt length field cannot exhaust the heap. */
    private static final int MAX_SEGMENT_BYTES = 64 << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    private final Path file;
    private final DataInputStream in;
    private long offset;
    private int nextLength;

    private SnapshotFile(Path file, InputStream bytes) throws IOException {
        this.file = file;
        this.in = new DataInputStream(new BufferedInputStream(bytes, BUFFER_BYTES));
        try {
            long magic = in.readLong();
            if (magic != MAGIC) {
                throw (magic ^ MAGIC) >>> Byte.SIZE == 0 && (magic & 0xFF) > VERSION
                        ? new StartRefusedException(file + " was written by a later release in snapshot format"
                                + " version " + (magic & 0xFF) + "; this release reads version " + VERSION
                                + ". Start the later release again")
                        : new DamagedFileException(file, 0, "invalid snapshot header");
            }
            offset = Long.BYTES;
            readLength();
        } catch (IOException e) {
            in.close();
            throw e instanceof EOFException ? new DamagedFileException(file, 0, "the header is truncated") : e;
        }
    }

    /**
     * Opens a file to read its segments. {@link #next} throws an {@link UncheckedIOException} if a segment is damaged.
     */
    static SnapshotFile open(Path file) throws IOException {
        return new SnapshotFile(file, Files.newInputStream(file));
    }

    /**
     * Reads and checks a whole file.
     *
     * @param stored expected digest, or null if it is unknown
     * @return the actual digest
     * @throws DamagedFileException if the file is damaged
     * @throws StartRefusedException if a later release has written it
     */
    public static MD5Hash check(Path file, @Nullable MD5Hash stored) throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        try (SnapshotFile segments =
                new SnapshotFile(file, new DigestInputStream(Files.newInputStream(file), digest))) {
            segments.forEachRemaining(segment -> {});
            if (segments.in.read() >= 0) {
                throw new DamagedFileException(file, segments.offset, "unexpected data after the end of the snapshot");
            }
            return MD5Hash.newInstance(digest.digest());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (StartRefusedException e) {
            if (stored == null || stored.equals(digest(file))) {
                throw e;
            }
            throw new DamagedFileException(file, 0, "its contents do not match the stored digest");
        }
    }

    private static MD5Hash digest(Path file) throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        try (InputStream bytes = new DigestInputStream(Files.newInputStream(file), digest)) {
            bytes.transferTo(OutputStream.nullOutputStream());
        }
        return MD5Hash.newInstance(digest.digest());
    }

    /**
     * Writes a file and syncs it to disk.
     *
     * @param cancelled checked before each segment
     * @return the digest, or null if writing was cancelled
     */
    static @Nullable MD5Hash write(Path file, Iterator<byte[]> segments, BooleanSupplier cancelled) throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        try (FileOutputStream bytes = new FileOutputStream(file.toFile());
                DataOutputStream out = new DataOutputStream(
                        new BufferedOutputStream(new DigestOutputStream(bytes, digest), BUFFER_BYTES))) {
            out.writeLong(MAGIC);
            while (segments.hasNext()) {
                if (cancelled.getAsBoolean()) {
                    return null;
                }
                byte[] segment = segments.next();
                if (segment.length > 0) {
                    out.writeInt(segment.length);
                    out.writeInt(checksum(segment));
                    out.write(segment);
                }
            }
            out.writeInt(0);
            out.flush();
            bytes.getFD().sync();
        }
        return MD5Hash.newInstance(digest.digest());
    }

    private static int checksum(byte[] segment) {
        CRC32C sum = new CRC32C();
        sum.update(segment);
        return (int) sum.getValue();
    }

    @Override
    public boolean hasNext() {
        return nextLength > 0;
    }

    @Override
    public byte[] next() {
        if (nextLength == 0) {
            throw new NoSuchElementException();
        }
        try {
            int expected = in.readInt();
            byte[] segment = in.readNBytes(nextLength);
            if (segment.length < nextLength || checksum(segment) != expected) {
                throw new DamagedFileException(
                        file, offset, "checksum mismatch in a segment of " + nextLength + " bytes");
            }
            offset += 2L * Integer.BYTES + segment.length;
            readLength();
            return segment;
        } catch (EOFException e) {
            throw new UncheckedIOException(new DamagedFileException(file, offset, "the file is truncated"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readLength() throws IOException {
        nextLength = in.readInt();
        if (nextLength < 0 || nextLength > MAX_SEGMENT_BYTES) {
            throw new DamagedFileException(file, offset, "invalid segment length of " + nextLength + " bytes");
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
