package io.flomd.web.credential;

import io.flomd.text.TextFileDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the names and tokens of clients, one pair on each line. A name may have several tokens, so that they
 * can be rotated. Requests never wait for the file, which is read again every second. Thread-safe.
 */
public final class NamedClients implements AutoCloseable {
    static final int MAX_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(NamedClients.class);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final Pattern LINE = Pattern.compile("(" + NAME + ")\\h+(" + Tokens.Source.TOKEN + ")(?:\\h+#.*)?");
    private static final Pattern HOST_NAME = Pattern.compile(".+\\.[A-Za-z]+");
    /** What generators of tokens print: hexadecimal digits, Base32 or Base64. */
    private static final Pattern GENERATED =
            Pattern.compile("[\\p{XDigit}-]+|(?=.*\\d)\\p{Alnum}{20,}|(?=.*[a-z])(?=(?:.*[A-Z]){4})[\\w-]+");

    private final Path file;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-clients-file", true));
    private volatile Content content;

    /** @param names by the digest of the token, so that the time of a lookup reveals nothing about a token */
    private record Content(Map<ByteBuffer, String> names, List<String> problems) {}

    @SuppressWarnings("FutureReturnValueIgnored") // reload reports its failures itself
    public NamedClients(Path file) {
        this.file = file;
        content = read(file);
        log();
        timer.scheduleWithFixedDelay(this::reload, 1, 1, TimeUnit.SECONDS);
    }

    @Nullable
    String nameOf(String token) {
        return content.names.get(ByteBuffer.wrap(Tokens.digest(token)));
    }

    /** Uses the valid lines, so that a mistake neither locks out other clients nor keeps a removed token alive. */
    synchronized void reload() {
        Content next = read(file);
        if (!next.equals(content)) {
            content = next;
            log();
        }
    }

    private void log() {
        LOG.info("loaded {} client tokens from {}", content.names.size(), file);
        content.problems.forEach(problem -> LOG.warn("{}: {}", file, problem));
    }

    /**
     * Checks the file as a whole. An invalid line is no failure, because it is skipped.
     *
     * @throws IllegalArgumentException if the file is unreadable or too large
     */
    public static void requireReadable(Path file) {
        text(file);
    }

    private static Content read(Path file) {
        try {
            return parse(text(file).lines().map(String::strip).toList());
        } catch (IllegalArgumentException e) {
            return new Content(Map.of(), List.of(String.valueOf(e.getMessage())));
        }
    }

    private static String text(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length <= MAX_BYTES) {
                return TextFileDecoder.of(bytes);
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("the file cannot be read: " + e, e);
        }
        throw new IllegalArgumentException("the file has more than " + MAX_BYTES + " bytes");
    }

    private static Content parse(List<String> lines) {
        Content found = new Content(new HashMap<>(), new ArrayList<>());
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher pair = LINE.matcher(line);
            if (pair.matches() && isSwapped(pair.group(1), pair.group(2))) {
                found.problems.add("line " + (i + 1) + " is refused, because its token looks like a name; put the name"
                        + " first, and then a token from openssl rand -hex 24");
            } else if (pair.matches() && !TextFileDecoder.isQuoted(pair.group(2))) {
                String other = found.names.putIfAbsent(ByteBuffer.wrap(Tokens.digest(pair.group(2))), pair.group(1));
                if (other != null && !other.equals(pair.group(1))) {
                    found.problems.add("line " + (i + 1) + " repeats the token of " + other);
                }
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                found.problems.add(
                        "line " + (i + 1)
                                + " is invalid; expected a name of letters, digits and ._@-, a space, and a token of 16 to 256 visible ASCII characters without quotes");
            }
        }
        return found;
    }

    /** Whether the columns would be valid in the other order too, and are more plausible in that order. */
    private static boolean isSwapped(String name, String token) {
        return Tokens.Source.TOKEN.matcher(name).matches()
                && NAME.matcher(token).matches()
                && !GENERATED.matcher(token).matches()
                && (GENERATED.matcher(name).matches()
                        || HOST_NAME.matcher(token).matches());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
