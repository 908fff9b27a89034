package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.GoldenFiles;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs script files that list commands and their expected effects. There is one script for each type of resource.
 * {@code -Dgolden=write} rewrites the expected effects, so that you can review the differences.
 *
 * <p>Lines of a script: {@code 1 opens}, {@code 1 locks a PR}, with {@code x3} for a quantity and the options
 * {@code nowait}, {@code nocreate} and {@code for 5000} (milliseconds unused); {@code 1 unlocks a}, with
 * {@code rollback}; {@code 1 closes}; {@code revoke 1 why}, {@code take 1 a 2 why} (request 2 of session 1);
 * {@code pass 1500} (milliseconds). Lines with {@code #} are comments.
 *
 * <p>Leases are identified by letters: {@code A opens 30} (time to live in seconds), {@code A renews}, {@code A locks 1
 * a PR}, with the number of the request, the options above, and {@code wait 5}, {@code hold 5} and {@code keep 5}
 * (seconds), {@code A unlocks 1}, {@code A ends}; {@code A'} is a lease that has the same session id as {@code A} but a
 * different secret. {@code steady 20} advances the monotonic time by 20 seconds, {@code steady 20 early} does the same
 * while leases are not yet allowed to expire. {@code kept-5} is the session of the lock with token 5. {@code lose}
 * simulates the loss of the node to which all connections belong.
 */
class LockScriptsTest {
    private static final long SECOND = 1_000_000;
    private static final Path SCRIPTS = Path.of("src/test/resources/scripts");
    private static final LockLimits LIMITS =
            TestLimits.of(10, 10, 10, 1, 10).with(TableLimit.LEASES, 3).with(TableLimit.LEASES_PER_SOURCE, 2);

    private final LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
    private final SessionCommands commands = new SessionCommands();
    private long monotonicSeconds;
    private long nowMicros = 1_700_000_000_000_000L;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "simple",
                "numeric",
                "set",
                "hierarchical",
                "sequence",
                "timestamp",
                "sessions",
                "leases",
                "lease-times"
            })
    void replayedLockScenariosMatchTheirGoldenFiles(String name) throws IOException {
        Path file = SCRIPTS.resolve(name + ".txt");
        List<String> expected = Files.readAllLines(file);
        List<String> played = new ArrayList<>();
        for (String line : expected) {
            if (line.isEmpty() || line.startsWith("#")) {
                played.add(line);
            } else if (!line.startsWith("    ")) {
                played.add(line);
                table.apply(command(line.split(" ", -1))).forEach(effect -> played.add("    " + words(effect)));
            }
        }
        GoldenFiles.check(file, String.join("\n", played) + "\n");
    }

    private LockCommand command(String[] words) {
        if (words[0].equals("pass")) {
            nowMicros += Long.parseLong(words[1]) * 1_000;
            return new LockCommand.Tick(nowMicros);
        } else if (words[0].equals("steady")) {
            monotonicSeconds += Long.parseLong(words[1]);
            return new LockCommand.Tick(nowMicros, monotonicSeconds * SECOND, words.length == 2);
        } else if (words[0].equals("lose")) {
            return new LockCommand.LoseNode(0, Long.MAX_VALUE, nowMicros);
        } else if (words[0].equals("revoke")) {
            return new LockCommand.RevokeSession(session(words[1]), nowMicros, words[2]);
        } else if (words[0].equals("take")) {
            return new LockCommand.RevokeLock(
                    session(words[1]), ResourceName.of(words[2]), Long.parseLong(words[3]), nowMicros, words[4]);
        }
        List<String> options = List.of(words);
        if (isLease(words[0])) {
            return leaseCommand(words, options);
        }
        SessionId session = session(words[0]);
        return switch (words[1]) {
            case "opens" -> SessionCommands.open(session, nowMicros);
            case "closes" -> commands.close(session, nowMicros);
            case "unlocks" ->
                commands.release(session, nowMicros, ResourceName.of(words[2]), options.contains("rollback"));
            case "locks" -> commands.acquire(session, nowMicros, request(2, words, options));
            default -> throw new IllegalArgumentException("no script says '" + words[1] + "'");
        };
    }

    private LockCommand leaseCommand(String[] words, List<String> options) {
        LeaseKey key = key(words[0]);
        return switch (words[1]) {
            case "opens" -> {
                String host = words[0].charAt(0) < 'C' ? "192.0.2.1:4711" : "192.0.2.2:4711";
                SessionInfo client = new SessionInfo("http", host, null, 0);
                yield new LeaseCommand.Open(key, nowMicros, client, Long.parseLong(words[2]) * SECOND);
            }
            case "renews" -> new LeaseCommand.Renew(key, nowMicros);
            case "locks" ->
                new LeaseCommand.Acquire(
                        key,
                        Long.parseLong(words[2]),
                        nowMicros,
                        request(3, words, options),
                        new LockTimes(time("wait", options), time("hold", options), time("keep", options)));
            case "unlocks" ->
                new LeaseCommand.Release(key, Long.parseLong(words[2]), nowMicros, options.contains("rollback"));
            case "ends" -> new LeaseCommand.End(key, nowMicros);
            default -> throw new IllegalArgumentException("no script says '" + words[1] + "' of a lease");
        };
    }

    private static long time(String which, List<String> options) {
        int place = options.indexOf(which);
        return place < 0 ? 0 : Long.parseLong(options.get(place + 1)) * SECOND;
    }

    private static boolean isLease(String word) {
        return Character.isUpperCase(word.charAt(0));
    }

    private static LeaseKey key(String word) {
        return new LeaseKey((long) (word.charAt(0) - 'A') << 5, word.length());
    }

    /** @param name the index of the resource name in {@code words} */
    private static AcquireRequest request(int name, String[] words, List<String> options) {
        int quantity = options.stream()
                .filter(word -> word.matches("x\\d+"))
                .map(word -> Integer.valueOf(word.substring(1)))
                .findFirst()
                .orElse(1);
        int lifespan = options.contains("for") ? Integer.parseInt(words[options.indexOf("for") + 1]) : 0;
        return new AcquireRequest(
                ResourceName.of(words[name]),
                words.length > name + 1 && words[name + 1].matches("[A-Z]{2}")
                        ? LockMode.valueOf(words[name + 1])
                        : LockMode.EX,
                quantity,
                !options.contains("nowait"),
                !options.contains("nocreate"),
                lifespan);
    }

    private static SessionId session(String word) {
        if (isLease(word)) {
            return key(word).session();
        }
        return word.startsWith("kept-")
                ? new SessionId(SessionId.KEPT, Long.parseLong(word.substring(5)))
                : new SessionId(0, Long.parseLong(word));
    }

    /** Returns the fields of the effect that have a value. */
    private static String words(LockEffect effect) {
        String text = EffectText.recorded(effect);
        int bracket = text.indexOf('[');
        return text.substring(0, bracket) + " "
                + text.substring(bracket + 1, text.length() - 1)
                        .replaceAll("SessionInfo\\[.*peerAddress=([^,]*),.*]", "$1")
                        .replaceAll(", \\w+=null", "");
    }
}
