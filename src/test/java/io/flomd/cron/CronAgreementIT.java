package io.flomd.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.admin.api.ApiServer;
import io.flomd.network.Host;
import io.flomd.network.NetworkNamespaces;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Lets Debian's cron daemon pass through both changes of daylight saving time on a clock that the test sets. The server
 * must begin a new run in each minute in which cron starts a line, and in no other.
 */
@Tag("system")
@Tag("release")
class CronAgreementIT {
    private static final Duration AROUND_CHANGE = Duration.ofDays(8);

    private static final List<String> EXPRESSIONS = List.of(
            "0 3 * * *",
            "30 2 * * *",
            "0 2 * * *",
            "0 0 * * *",
            "30 23 * * *",
            "0,30 1-3 * * *",
            "30 0-23/2 * * *",
            "0 3 * * 1-5",
            "30 2 * * sun",
            "0 0 * * 6-7",
            "0 12 * * */3",
            "0 3 1 * *",
            "0 3 1,15,31 * fri",
            "30 2 */2 * 0,3",
            "0 3 1-31 * mon",
            "0 22 * Mar,apr,SEP-nov mon-wed",
            "0 * * * *",
            "*/20 2 * * *",
            "*/30 23,0 * * *",
            "15 */2 * * *");

    /**
     * Replaces the daemon's clock with one that advances only when it sleeps, after its jobs have ended. Each line that
     * the daemon logs is printed with that time.
     */
    private static final String CLOCK = """
            #include <stdarg.h>
            #include <stdio.h>
            #include <stdlib.h>
            #include <sys/wait.h>
            #include <time.h>
            #include <unistd.h>
            #include <errno.h>
            static time_t now;
            time_t time(time_t *result) {
                if (!now) now = atol(getenv("FROM"));
                if (result) *result = now;
                return now;
            }
            unsigned sleep(unsigned seconds) {
                while (wait(0) > 0 || errno == EINTR) {}
                now += seconds;
                if (now > atol(getenv("UNTIL"))) _exit(0);
                return 0;
            }
            void __syslog_chk(int priority, int flag, const char *format, ...) {
                FILE *log = fopen(getenv("LOG"), "a");
                va_list values;
                va_start(values, format);
                fprintf(log, "%ld ", (long) time(0));
                vfprintf(log, format, values);
                fputc(10, log);
                fclose(log);
            }
            """;

    private static final String CRON = """
            set -e
            mount -t tmpfs none /run
            mount -t tmpfs none /var/spool
            mkdir -p /run/upper /run/work /var/spool/cron/crontabs
            mount -t overlay none -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
            mkdir -p /etc/cron.d
            mount -t tmpfs none /etc/cron.d
            install -m 644 "$1/crontab" /etc/crontab
            for kind in auth account session; do echo "$kind required pam_permit.so"; done >/etc/pam.d/cron
            LD_PRELOAD="$1/clock.so" exec cron -f
            """;

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final ApiServer server = new ApiServer();

    @TempDir
    private Path folder;

    @AfterEach
    void remove() {
        server.close();
        networks.close();
    }

    /** The clocks of Santiago change at midnight, and those of Lord Howe Island by half an hour. */
    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berlin", "America/Santiago", "Australia/Lord_Howe"})
    void serverAndCronAgreeOnEveryDueTime(ZoneId zone) throws IOException {
        SystemRequirements.requireNamespaces("ip", "unshare", "cron", "gcc");
        Host host = networks.host("cron");
        Path source = Files.writeString(folder.resolve("clock.c"), CLOCK);
        host.run("gcc", "-shared", "-fPIC", "-o", folder.resolve("clock.so").toString(), source.toString());
        List<String> crontab = new ArrayList<>();
        EXPRESSIONS.forEach(expression -> crontab.add(expression + " root : " + crontab.size()));
        Files.write(folder.resolve("crontab"), crontab);

        // The changes lie in the past, because a call may state how long ago it began.
        Instant start = Instant.now().minus(Duration.ofDays(400));
        ZoneOffsetTransition first = zone.getRules().nextTransition(start);
        ZoneOffsetTransition second = zone.getRules().nextTransition(first.getInstant());
        Set<Integer> started = new HashSet<>();
        int times = 0;
        for (ZoneOffsetTransition change : List.of(first, second)) {
            long from = change.getInstant().minus(AROUND_CHANGE).getEpochSecond();
            long until = change.getInstant().plus(AROUND_CHANGE).getEpochSecond();
            List<NavigableSet<Long>> starts = runCron(host, zone, from, until);
            for (int line = 0; line < EXPRESSIONS.size(); line++) {
                compare(line, zone, starts.get(line), from, until);
                times += starts.get(line).size();
                if (!starts.get(line).isEmpty()) {
                    started.add(line);
                }
            }
        }
        assertThat(started).hasSameSizeAs(EXPRESSIONS);
        System.out.printf("%s: %d due times agree%n", zone, times);
    }

    /** Returns for each line the beginnings of the minutes in which cron has started it. */
    private List<NavigableSet<Long>> runCron(Host host, ZoneId zone, long from, long until) throws IOException {
        Path log = folder.resolve("log" + from);
        host.start(
                        "env",
                        "TZ=" + zone,
                        "FROM=" + from,
                        "UNTIL=" + (until + 30),
                        "LOG=" + log,
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        CRON,
                        "sh",
                        folder.toString())
                .awaitEnd(Duration.ofMinutes(10));
        List<NavigableSet<Long>> starts = new ArrayList<>();
        EXPRESSIONS.forEach(expression -> starts.add(new TreeSet<>()));
        for (String entry : Files.readAllLines(log)) {
            String[] parts = entry.split(" [(]root[)] CMD [(]: |[)]$", -1);
            if (entry.contains(" CMD ")) {
                starts.get(Integer.parseInt(parts[1])).add(Long.parseLong(parts[0]) / 60 * 60);
            }
        }
        return starts;
    }

    private void compare(int line, ZoneId zone, NavigableSet<Long> starts, long from, long until) {
        String run = runAt(line, zone, from);
        Set<String> runs = new HashSet<>(Set.of(run));
        for (long start : starts) {
            String what = EXPRESSIONS.get(line) + " at "
                    + Instant.ofEpochSecond(start).atZone(zone);
            assertThat(runAt(line, zone, start - 6)).as("just before %s", what).isEqualTo(run);
            run = runAt(line, zone, start);
            assertThat(runs.add(run)).as("%s begins the new run %s", what, run).isTrue();
        }
        assertThat(runAt(line, zone, until))
                .as("the last run of %s", EXPRESSIONS.get(line))
                .isEqualTo(run);
    }

    /** Asks the server to which run a call at this time belongs. */
    private String runAt(int line, ZoneId zone, long second) {
        Instant time = Instant.ofEpochSecond(second);
        Instant since = time.minus(Duration.ofDays(370));
        StringBuilder offsets =
                new StringBuilder(since.atZone(zone).toOffsetDateTime().toString());
        for (int i = 0; i < 4; i++) {
            since = zone.getRules().nextTransition(since).getInstant();
            offsets.append(',').append(since.atZone(zone).toOffsetDateTime());
        }
        String form = "resource=/line" + line + "&call=1&period=" + encode(EXPRESSIONS.get(line))
                + "&began=" + encode(time.atZone(zone).toOffsetDateTime()) + "&offsets=" + encode(offsets)
                + "&elapsed=" + Duration.between(time, Instant.now()).toSeconds() + "s";
        JsonNode answer = server.askLease(UUID.randomUUID().toString(), "POST", "/job/check", form)
                .body();
        assertThat(answer.has("run")).as("%s", answer).isTrue();
        return answer.path("run").asString();
    }

    private static String encode(Object value) {
        return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
    }
}
