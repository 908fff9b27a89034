package io.flomd.resource;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Name of a resource: bytes that match one of the six patterns of FLoM's grammar, compared byte by byte.
 *
 * <p>Unlike in the original FLoM, the pattern must match the whole name, not just one line of it. In addition, a number
 * in brackets must fit in 32 bits.
 */
public final class ResourceName implements Comparable<ResourceName> {
    /**
     * Order in which a client acquires several locks. Each path is directly followed by its descendants, so two clients
     * that lock related paths in this order cannot deadlock.
     */
    public static final Comparator<ResourceName> ACQUISITION_ORDER = new Comparator<>() {
        // This is not a lambda, because the flom command loads this class at startup and would have to wait for the JVM
        // to initialize lambdas.
        @Override
        public int compare(ResourceName one, ResourceName other) {
            return one.bytes.replace('/', '\0').compareTo(other.bytes.replace('/', '\0'));
        }
    };

    private final String bytes;
    private final ResourceType type;
    private final String body;
    private final int capacity;

    ResourceName(String bytes, ResourceType type, String body, int capacity) {
        this.bytes = bytes;
        this.type = type;
        this.body = body;
        this.capacity = capacity;
    }

    /** Returns null if the bytes match no pattern. */
    public static @Nullable ResourceName ofBytes(byte[] name) {
        return ofBytesAsText(new String(name, StandardCharsets.ISO_8859_1));
    }

    /** Returns the name with this {@link #bytesAsText}; null if it matches no pattern. */
    public static @Nullable ResourceName ofBytesAsText(String name) {
        return ResourceGrammar.parse(name);
    }

    /**
     * Returns the name with this text.
     *
     * @throws IllegalArgumentException if the text in UTF-8 matches no pattern
     */
    public static ResourceName of(String text) {
        ResourceName name = ofBytes(text.getBytes(StandardCharsets.UTF_8));
        if (name == null) {
            throw new IllegalArgumentException("'" + text + "' is not a resource name: it matches none of the patterns"
                    + " name, name[total], a.b, /a/b, _s_name[n], _S_name[n], _t_format[n]");
        }
        return name;
    }

    /**
     * Returns the semaphore with this number of permits, whose name may be any text. A leading slash is ignored.
     *
     * @throws IllegalArgumentException if the text is empty, or if the number is not positive
     */
    public static ResourceName ofSemaphore(String text, int permits) {
        return SemaphoreName.of(text, permits);
    }

    /**
     * Returns a path.
     *
     * @param path valid path, one character per byte
     */
    public static ResourceName ofPath(String path) {
        return new ResourceName(path, ResourceType.HIERARCHICAL, path.substring(1), 0);
    }

    public ResourceType type() {
        return type;
    }

    public byte[] toBytes() {
        return bytes.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the name as text, decoded from UTF-8. Invalid bytes become replacement characters. */
    public String text() {
        return new String(toBytes(), StandardCharsets.UTF_8);
    }

    /** Number in brackets: units of a numeric resource, slots of a sequence or timestamp; 0 for other types. */
    public int capacity() {
        return capacity;
    }

    /** Whether this is a transactional sequence ({@code _S_name[n]}). */
    public boolean isTransactional() {
        return type == ResourceType.SEQUENCE && bytes.charAt(1) == 'S';
    }

    /** Returns the number of levels of a path, or 0 for other types. */
    public int levels() {
        int levels = 0;
        if (type == ResourceType.HIERARCHICAL) {
            for (int slash = 0; slash >= 0; slash = bytes.indexOf('/', slash + 1)) {
                levels++;
            }
        }
        return levels;
    }

    /**
     * Returns the name of the resource to which this name belongs: the first level of a path, or otherwise this name.
     */
    public ResourceName resource() {
        int secondSlash = type == ResourceType.HIERARCHICAL ? bytes.indexOf('/', 1) : -1;
        return secondSlash < 0
                ? this
                : new ResourceName(
                        bytes.substring(0, secondSlash), ResourceType.HIERARCHICAL, bytes.substring(1, secondSlash), 0);
    }

    /**
     * Returns a name that sorts before or equal to every name with this prefix. It is meant only for comparisons, and
     * may not be a valid resource name.
     */
    public static ResourceName lowerBound(String prefix) {
        String bytes = bytesOf(prefix);
        return new ResourceName(bytes, ResourceType.SIMPLE, bytes, 0);
    }

    /** Converts readable text to the form of {@link #bytesAsText}. */
    public static String bytesOf(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    public boolean isSameOrBelow(ResourceName other) {
        return equals(other)
                || (other.type == ResourceType.HIERARCHICAL
                        && bytes.startsWith(other.bytes)
                        && bytes.charAt(other.bytes.length()) == '/');
    }

    /**
     * Returns the internal name under which a child lock on this name is stored. The parent lock must be on the same
     * name or on an ancestor path. For example, if the lock on {@code /prod} has token 17, then {@code /prod/db}
     * becomes {@code /prod~17/db}.
     */
    public ResourceName under(ResourceName lock, long token) {
        // Replace backslashes, because the name of a timestamp resource may contain them, but the path that is built
        // here may not.
        String outer = (lock.bytes.startsWith("/") ? "" : "/") + lock.bytes.replace('\\', '_');
        return ofPath(outer + "~" + token + bytes.substring(lock.bytes.length()));
    }

    /**
     * Returns the name without its prefix and brackets: the format of a timestamp, the elements of a set, or a path
     * without its leading slash.
     */
    public String body() {
        return body;
    }

    /** Returns the bytes of the name as a string with one character per byte. */
    public String bytesAsText() {
        return bytes;
    }

    @Override
    public int compareTo(ResourceName other) {
        return bytes.compareTo(other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResourceName name && bytes.equals(name.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}
