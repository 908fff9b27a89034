package io.flomd.cli;

import static io.flomd.cli.options.Options.*;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Option;
import io.flomd.cli.options.Options;
import io.flomd.cli.service.ClientFactory;
import io.flomd.cli.service.ServerSearch;
import io.flomd.cli.service.ServerStarter;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.service.ServiceUrl;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.client.ClientSettings;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobPeriod;
import io.flomd.tls.TlsFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Defines, for each option, a sample value, the other options that it needs, and how {@link OptionPairsTest} observes
 * its effect.
 */
final class OptionProbes {
    /** The situation in which an option's effect can be observed. */
    enum Scene {
        FREE,
        BUSY,
        NO_SERVER,
        /**
         * flom does not need to run. The option's effect is visible in the settings that flom would pass to the client
         * library or to a server that it starts.
         */
        SETTINGS
    }

    /**
     * Everything that a probe can inspect.
     *
     * @param run null in the scene {@link Scene#SETTINGS}
     */
    record Seen(CommandSettings settings, CommandContext context, OptionRun run, String http) {
        ClientSettings client() {
            return new ClientFactory(settings, context, 1, "mark").clientSettings("flom");
        }

        /** Returns the trace of the messages to the lock server, with the quotes around attribute values removed. */
        String wire() {
            return run.err().replace("\"", "");
        }

        /**
         * Returns the lock request that flom sent: the HTTP request for a takeover, and otherwise the traced protocol
         * messages.
         */
        String request() {
            return settings.line.has(TAKE_OVER) ? http : wire();
        }
    }

    /**
     * How to test one option.
     *
     * @param words the option with its value, followed by the options that it needs
     */
    record Probe(List<String> words, Scene scene, Predicate<Seen> hasEffect) {}

    /** A placeholder for a number that differs in each run, so that no run waits for the lock of another. */
    static final String UNIQUE = "{n}";

    private final Map<Option, Probe> probes = new LinkedHashMap<>();

    /**
     * Creates the probes.
     *
     * @param key the key of a reservation of {@code /reserved}
     */
    OptionProbes(OptionSite.Addresses at, String key, TlsFiles tls, Path files) {
        lockOptions(key);
        commandOptions();
        actions(key);
        serverOptions(at);
        networkOptions(tls);
        generalOptions(files);
    }

    Probe of(Option option) {
        return probes.get(option);
    }

    private void lockOptions(String key) {
        // On the wire, names are in Base64.
        add(RESOURCE_NAME, "=/named{n}", Scene.FREE, requests("L25hbWVk|%2Fnamed"));
        add(LOCK_MODE, "=PR -r/path{n}", Scene.FREE, requests("mode=(3|PR)"));
        add(RESOURCE_QUANTITY, "=3 -runits{n}[9]", Scene.FREE, requests("quantity=3"));
        add(ELEMENT, "=green -rred.green.n{n}", Scene.FREE, script("green").or(prints(" green")));
        add(REASON, "=why", Scene.FREE, seen -> (seen.request() + seen.http()).contains("reason=why"));
        add(
                RESOURCE_CREATE,
                "=no -rexisting[9999] -o0",
                Scene.FREE,
                requests("quantity=\\d create=0|mode=[1-5] wait=0 create=0"));
        add(RESOURCE_IDLE_LIFESPAN, "=7s", Scene.FREE, requests("lifespan=7000"));
        add(NAME_HINT, "=no -rjob{n}.sh", Scene.FREE, seen -> !seen.run().err().contains("a set of"));
        add(
                RESOURCE_TIMEOUT,
                "=0",
                Scene.SETTINGS,
                seen -> !new ServerSearch(null, seen.settings(), seen.context(), null)
                        .withTimeLeft(LockRequest.of("r"))
                        .mayWait());
        add(
                QUIET,
                " -o0",
                Scene.BUSY,
                seen -> seen.run().exitStatus() > 0 && !seen.run().err().contains("already locked"));
        add(BUSY_STATUS, "=3 -o0", Scene.BUSY, exits(3));
        add(STATUS, "=no-server=75", Scene.NO_SERVER, exits(75));
        add(PROGRESS, "=yes", Scene.SETTINGS, seen -> new CommandTrace(seen.settings(), seen.context()).seesWaits());
        add(PRIORITY, "=7", Scene.FREE, requests("priority=7"));
        add(GROUP, "=main", Scene.FREE, requests("group=main"));
        add(TAKE_OVER, " --reason=why", Scene.FREE, http("/take-over"));
        add(LEASE, "=7m", Scene.FREE, seen -> seen.wire().contains("ttl=420000"));
        add(UNDER, "=" + key + " -r/reserved/{n}", Scene.FREE, requests(Pattern.quote(key)));
    }

    /** Matches a run in which the server has recorded the outcome of such a job. */
    private static Predicate<Seen> reportsJob(Predicate<JobMessage> matches) {
        return seen -> seen.wire().contains("state=job-recorded")
                && Pattern.compile("name=([A-Za-z0-9+/=]+)")
                        .matcher(seen.wire())
                        .results()
                        .map(name -> new String(Base64.getDecoder().decode(name.group(1)), StandardCharsets.ISO_8859_1))
                        .filter(name -> name.startsWith(JobMessage.PREFIX))
                        .map(JobMessage::decode)
                        .anyMatch(matches);
    }

    private void commandOptions() {
        add(
                Options.ONCE_PER,
                "=day",
                Scene.FREE,
                reportsJob(job -> JobPeriod.parse("day").equals(job.period())));
        add(
                Options.RUN_ID,
                "=seven",
                Scene.FREE,
                reportsJob(job -> job.run().name().equals("seven")));
        add(Options.RETRIES, "=7 --once-per=day", Scene.FREE, reportsJob(job -> job.retries() == 7));
        add(
                Options.RETRY_AFTER,
                "=7s --retries=7 --once-per=day",
                Scene.FREE,
                reportsJob(job -> job.details().retryAfterMillis() == 7_000));
        add(Options.TRUST_EXIT_STATUS, " --once-per=day", Scene.SETTINGS, seen -> seen.settings().trustsExitStatus);
        add(Options.OVERDUE_AFTER, "=7s --once-per=day", Scene.FREE, reportsJob(job -> job.overdueMillis() == 7_000));
        add(HOLD, "=2h", Scene.FREE, requests("hold=72"));
        add(
                KEEP,
                "=1h",
                Scene.FREE,
                seen -> Pattern.compile("keep=3[56]").matcher(seen.wire()).find());
        add(KEEP_IF, "=success --keep=1h", Scene.FREE, OptionProbes::isKeptOnlyAfterTheCommand);
        add(
                ON_LOST,
                "=continue",
                Scene.FREE,
                script("run\n").and(script("watch ").negate()));
        add(KILL_MODE, "=mixed", Scene.FREE, script("watch MIXED"));
        add(KILL_AFTER, "=7s", Scene.FREE, script(":7000\n"));
        add(IGNORE_SIGNAL, "=SIGWINCH", Scene.FREE, script("ignore 28"));
        add(WITHOUT_SERVER, "=run", Scene.NO_SERVER, script("run\n"));
    }

    private static boolean isKeptOnlyAfterTheCommand(Seen seen) {
        int grant = seen.wire().indexOf("token=");
        return grant >= 0
                && seen.wire().indexOf("keep=3") > grant
                && !seen.http().contains("keep=");
    }

    private void actions(String key) {
        add(TAKE, "=9m", Scene.FREE, seen -> seen.wire().contains("ttl=540000") && exits(0).test(seen));
        add(EXTEND, "=" + key + "=2h", Scene.FREE, seen -> seen.wire().contains("ttl=7200000") && exits(0).test(seen));
        add(
                RELEASE_KEY,
                "=" + "k".repeat(22),
                Scene.FREE,
                seen -> seen.wire().contains("k".repeat(22)) && exits(1).test(seen));
        add(SHOW, "", Scene.FREE, http("GET /locks"));
        add(JSON, " --show", Scene.FREE, prints("{}"));
        add(Options.JOBS, "", Scene.FREE, http("GET /api/v1/jobs"));
        add(Options.FAILING, " --jobs", Scene.FREE, http("failing=true"));
        add(MINE, " --show", Scene.FREE, http("?process="));
        add(WATCH, " --show", Scene.FREE, prints("\u001b[H"));
        add(RELEASE, "=17 --reason=why", Scene.FREE, http("DELETE /api/v1/locks/17"));
        add(Options.NOW, " --release=17 --reason=why", Scene.FREE, http("&now=true"));
        add(Options.FORGET, "=old --reason=why", Scene.FREE, http("DELETE /api/v1/jobs/old"));
        add(Options.PAUSE, "=old --for=7m --reason=why", Scene.FREE, http("PUT /api/v1/jobs/old/pause"));
        add(Options.FOR, "=7m --pause=old --reason=why", Scene.FREE, http("for=7m"));
        add(Options.RESUME, "=old", Scene.FREE, http("DELETE /api/v1/jobs/old/pause"));
        add(CONSOLE, "", Scene.FREE, prints("/#token="));
        add(QUIESCE_EXIT, "", Scene.NO_SERVER, prints("quiesce shutdown"));
        add(IMMEDIATE_EXIT, "", Scene.NO_SERVER, prints("immediate shutdown"));
    }

    private void serverOptions(OptionSite.Addresses at) {
        setting(UNICAST_ADDRESS, "=127.0.0.1 -p" + at.port(), server(new ServerAddress.Tcp("127.0.0.1", at.port())));
        setting(UNICAST_PORT, "=" + at.port() + " -a127.0.0.1", server(new ServerAddress.Tcp("127.0.0.1", at.port())));
        Path socket = at.socket().resolveSibling(".").resolve("socket");
        setting(SOCKET_NAME, "=" + socket, server(new ServerAddress.Unix(socket)));
        setting(MULTICAST_ADDRESS, "=127.0.0.1 -P" + at.discoveryPort(), starts("multicast-address=127.0.0.1"));
        setting(
                MULTICAST_PORT,
                "=" + at.discoveryPort() + " -A127.0.0.1",
                starts("multicast-port=" + at.discoveryPort()));
        setting(
                Options.SERVICE_NAME,
                "=production -A127.0.0.1 -P" + at.discoveryPort(),
                server(new ServerAddress.Multicast("127.0.0.1", at.discoveryPort()))
                        .and(seen -> "production".equals(seen.client().serviceName())));
        setting(DAEMON_LIFESPAN, "=7s", starts("lifespan=7000"));
        setting(
                RECONNECT_TIMEOUT,
                "=7ms",
                seen -> seen.client().reconnectTimeout().toMillis() == 7);
        String url = at.url() + "/";
        setting(
                SHOW_URL,
                "=" + url,
                seen -> services(new ServiceHttp(seen.settings(), seen.context()))
                        .equals(List.of(new ServiceUrl(url))));
    }

    private static List<ServiceUrl> services(ServiceHttp http) {
        try {
            return http.services();
        } catch (CommandFailure e) {
            throw new AssertionError(e);
        }
    }

    private void networkOptions(TlsFiles tls) {
        setting(NETWORK_INTERFACE, "=" + "lo", seen -> seen.client().networkInterface() != null);
        setting(DISCOVERY_ATTEMPTS, "=7", seen -> seen.client().discovery().attempts() == 7);
        setting(
                DISCOVERY_TIMEOUT,
                "=7ms",
                seen -> seen.client().discovery().timeout().toMillis() == 7);
        setting(DISCOVERY_TTL, "=7", seen -> seen.client().discovery().ttl() == 7);
        setting(TCP_KEEPALIVE_TIME, "=7", seen -> seen.client().keepalive().timeSeconds() == 7);
        setting(TCP_KEEPALIVE_INTVL, "=7", seen -> seen.client().keepalive().intervalSeconds() == 7);
        setting(TCP_KEEPALIVE_PROBES, "=7", seen -> seen.client().keepalive().probes() == 7);
        setting(HEARTBEAT, "=7m", seen -> seen.client().heartbeat().equals(Duration.ofMinutes(7)));
        String all = " --tls-certificate=%s --tls-private-key=%s --tls-ca-certificate=%s"
                .formatted(tls.certificate(), tls.privateKey(), tls.caCertificate());
        Predicate<Seen> hasTls = seen -> seen.client().tls() != null;
        setting(TLS_CERTIFICATE, "=" + tls.certificate() + all, hasTls);
        setting(TLS_PRIVATE_KEY, "=" + tls.privateKey() + all, hasTls);
        setting(TLS_CA_CERTIFICATE, "=" + tls.caCertificate() + all, hasTls);
        setting(TLS_CHECK_PEER_ID, "=yes" + all, seen -> seen.client().tls().checkPeerId());
        setting(
                Options.TLS_CHECK_HOST_NAME,
                "=yes" + all,
                seen -> seen.client().tls().checkHostName());
        setting(Options.TOKEN_FILE, "=token", seen -> seen.client().clientToken() != null);
    }

    /**
     * Adds the probes of the general options.
     *
     * @param files a directory with the configuration file {@code other.conf}, which sets KillAfter
     */
    private void generalOptions(Path files) {
        setting(CONFIG_FILE, "=" + files.resolve("other.conf"), seen -> seen.settings().killAfterMillis != 5000);
        add(VERBOSE, "", Scene.FREE, prints("[Trace]/Verbose=1"));
        add(
                COMMAND_TRACE_FILE,
                "=" + files.resolve("trace{n}"),
                Scene.FREE,
                seen -> Files.exists(Path.of(seen.settings().commandTraceFile)));
        setting(DAEMON_TRACE_FILE, "=" + files.resolve("log"), seen -> seen.settings().daemonTraceFile != null);
        setting(APPEND_TRACE_FILE, "=yes", seen -> seen.settings().appendTraceFile);
        setting(MOUNT_POINT_VFS, "=" + files, seen -> seen.settings().mountPointVfs != null);
        add(DEBUG_FEATURE, "=x", Scene.FREE, exits(1));
        add(
                UNIQUE_ID,
                "",
                Scene.FREE,
                seen -> seen.run().out().matches("\\w+\n") || seen.run().err().contains("no machine ID"));
        add(SIGNAL_LIST, "", Scene.FREE, prints("SIGHUP"));
        add(VERSION, "", Scene.FREE, prints("package version"));
        add(HELP, "", Scene.FREE, prints("Usage:"));
        add(HELP_ALL, "", Scene.FREE, prints("--tls-certificate"));
    }

    /**
     * Adds a probe.
     *
     * @param value the option's value with its equals sign, followed by the options that it needs
     */
    private void add(Option option, String value, Scene scene, Predicate<Seen> hasEffect) {
        probes.put(option, new Probe(new ArrayList<>(List.of((option + value).split(" (?=-)"))), scene, hasEffect));
    }

    private void setting(Option option, String value, Predicate<Seen> hasEffect) {
        add(option, value, Scene.SETTINGS, hasEffect);
    }

    private static Predicate<Seen> requests(String regex) {
        return seen -> Pattern.compile(regex).matcher(seen.request()).find();
    }

    private static Predicate<Seen> http(String text) {
        return seen -> seen.http().contains(text);
    }

    private static Predicate<Seen> script(String text) {
        return seen -> seen.run().script().contains(text);
    }

    private static Predicate<Seen> prints(String text) {
        return seen -> seen.run().out().contains(text);
    }

    private static Predicate<Seen> exits(int status) {
        return seen -> seen.run().exitStatus() == status;
    }

    private static Predicate<Seen> server(ServerAddress address) {
        return seen -> seen.client().server().equals(address);
    }

    private static Predicate<Seen> starts(String argument) {
        return seen ->
                new ServerStarter(seen.settings(), seen.context()).arguments().contains("--flom.daemon." + argument);
    }
}
