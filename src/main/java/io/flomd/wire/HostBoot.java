package io.flomd.wire;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Identifies a Linux host and its current boot, as rule LK-393 of the protocol defines. The digests hide the machine
 * ID. They avoid {@code MessageDigest}, whose first use takes longer than acquiring a lock.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param host the digest of the machine ID and the host name, or 0 if the boot is unknown
 * @param boot the digest of those and the boot ID, or 0 if any of them is missing
 */
public record HostBoot(long host, long boot) {
    private static final int MACHINE_ID_LENGTH = 32;
    private static final int BOOT_ID_LENGTH = 36;
    private static final int MAX_FILE_BYTES = 256;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** Returns this host's {@link #boot}. It is not cached, because a checkpoint can move a process to another host. */
    public static long current() {
        return read(new File("/")).boot;
    }

    /** Reads the identity of the host whose file system begins at this directory. */
    public static HostBoot read(File root) {
        String machineId = text(root, "etc/machine-id");
        String name = text(root, "proc/sys/kernel/hostname");
        String bootId = text(root, "proc/sys/kernel/random/boot_id");
        if (machineId.length() != MACHINE_ID_LENGTH || name.isEmpty() || bootId.length() != BOOT_ID_LENGTH) {
            return new HostBoot(0, 0);
        }
        long host = hash(hash(FNV_OFFSET, machineId), name);
        return new HostBoot(host >>> Byte.SIZE, hash(host, bootId) >>> Byte.SIZE);
    }

    private static long hash(long start, String text) {
        long hash = start;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    private static String text(File root, String path) {
        try (InputStream in = new FileInputStream(new File(root, path))) {
            byte[] bytes = new byte[MAX_FILE_BYTES];
            return new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.ISO_8859_1).trim();
        } catch (IOException | SecurityException unreadable) {
            return "";
        }
    }
}
