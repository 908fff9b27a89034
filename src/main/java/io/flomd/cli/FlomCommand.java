package io.flomd.cli;

import io.flomd.client.ClientSettings;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.Keepalive;
import io.flomd.client.MachineId;
import io.flomd.client.ServerAddress;
import io.flomd.resource.EscapedText;
import io.flomd.resource.TaskName;
import io.flomd.resource.TimeWithUnit;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code flom} command. */
public final class FlomCommand {
    private static final int SHUTDOWN_WAIT_MILLIS = 1000;
    private static final Duration TRY_TIMEOUT = Duration.ofSeconds(30);

    private final CommandContext context;
    private final @Nullable Launcher launcher;
    private final Output output;
    /** Identifies this run: in the environment of its processes, and as the task of its lock requests. */
    private final String mark;

    FlomCommand(CommandContext context) {
        this(context, null);
    }

    /** @param launcher null if this process itself runs the command */
    FlomCommand(CommandContext context, @Nullable Launcher launcher) {
        this.context = context;
        this.launcher = launcher;
        this.output = context.output();
        this.mark = ProcessTree.newMark(process());
    }

    /** Returns the id of the process that users see as flom: the script, or else this JVM. */
    private long process() {
        return launcher == null ? ProcessHandle.current().pid() : launcher.script();
    }

    public static void main(String[] args) {
        NetworkWarmUp.begin();
        Launcher launcher = Launcher.ofProcess();
        int status = runInProcess(args, launcher);
        if (launcher != null) {
            launcher.end(status);
        }
        // Faster than an orderly exit, and nothing is left to do.
        Runtime.getRuntime().halt(status);
    }

    private static int runInProcess(String[] args, @Nullable Launcher launcher) {
        try {
            return new FlomCommand(CommandContext.ofProcess(), launcher).run(args);
        } catch (InvalidPathException e) {
            Output.ofProcess()
                    .err(
                            "flom: the path '" + EscapedText.of(e.getInput())
                                    + "' has bytes or characters that this locale does not know; LC_ALL=C.UTF-8 knows every character");
            return ExitStatus.GENERIC_ERROR;
        } catch (RuntimeException | Error e) {
            // The JVM would exit with 1 after this exception, like many commands.
            e.printStackTrace();
            return ExitStatus.GENERIC_ERROR;
        }
    }

    int run(String[] args) {
        try {
            return runOrFail(args);
        } catch (CommandFailure failure) {
            failure.print(output);
            return failure.exitStatus();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitStatus.GENERIC_ERROR;
        }
    }

    private int runOrFail(String[] args) throws CommandFailure, InterruptedException {
        String[] given = context.ownsProcess() ? RawArguments.of(args) : args;
        CommandOptions options = CommandOptions.parse(given);
        List<String> words = options.words();
        int wordsBefore = given.length - words.size();
        // The script passes the words of the command on as they are.
        RawArguments.requireText(given, launcher == null ? given.length : wordsBefore);
        if (FixedOutputs.print(options, output)) {
            return ExitStatus.OK;
        }
        if (options.has("unique-id")) {
            return printUniqueId();
        }
        Actions.check(options);
        CommandSettings settings = new SettingsReader(new CommandSettings(options), context).read();
        CommandTrace trace = new CommandTrace(settings, context);
        if (settings.verbose) {
            SettingsReader.print(settings, output);
        }
        settings.complete(context.defaultSocket(), output);
        if (options.has("debug-feature")) {
            output.err("flom: there is no debug feature '" + options.value("debug-feature") + "'");
            return ExitStatus.DEBUG_FEATURE_FAILED;
        }
        ServiceHttp http = new ServiceHttp(settings, context);
        if (options.has("show")) {
            ShowCommand show =
                    new ShowCommand(http, context, options.has("mine") ? user(settings) : "", settings.statuses);
            // Another option may stand between --show and the name.
            String nextWord = words.isEmpty() ? null : words.get(0);
            String typed = options.value("show") == null ? nextWord : options.value("show");
            String name = typed == null ? null : CommandSettings.shownName(typed);
            return options.has("watch") ? show.watch(name, options.has("json")) : show.run(name, options.has("json"));
        }
        if (options.has("console")) {
            output.out(http.consoleLink());
            return ExitStatus.OK;
        }
        if (options.has("release")) {
            return ReleaseCommand.run(http, output, String.valueOf(options.value("release")), options.value("reason"));
        }
        if (options.has("immediate-exit") || options.has("quiesce-exit")) {
            return shutdownServer(settings, trace, options.has("immediate-exit"));
        }
        if (options.has("extend")) {
            return extend(settings, trace, String.valueOf(options.value("extend")));
        }
        if (options.has("release-key")) {
            return releaseKey(settings, trace, options.value("release-key"));
        }
        if (options.has("take")) {
            return take(settings, trace);
        }
        if (words.isEmpty()) {
            throw CommandFailure.withStatus(ExitStatus.UNABLE_TO_EXECUTE_COMMAND, "No command to execute!");
        }
        for (String name : settings.nameHint ? settings.typedNames : List.<String>of()) {
            String hint = SetHint.of(name);
            if (hint != null) {
                output.err(hint);
            }
        }
        return runLocked(settings, trace, words, wordsBefore);
    }

    private int printUniqueId() throws CommandFailure {
        String id = MachineId.read();
        if (id == null) {
            throw CommandFailure.error(
                    "flom: this host has no machine id in /var/lib/dbus/machine-id or /etc/machine-id");
        }
        output.out(id);
        return ExitStatus.OK;
    }

    private int shutdownServer(CommandSettings settings, CommandTrace trace, boolean immediate) throws CommandFailure {
        output.out("Starting FLoM daemon " + (immediate ? "immediate" : "quiesce") + " shutdown...");
        try (FlomClient client = new FlomClient(clientSettings(settings, null), trace)) {
            client.shutdownServer(immediate, SHUTDOWN_WAIT_MILLIS);
            return ExitStatus.OK;
        } catch (FlomException e) {
            throw new RequestFailures(settings).noServer(e);
        }
    }

    private int take(CommandSettings settings, CommandTrace trace) throws CommandFailure, InterruptedException {
        try (CancelOnShutdown cancellation = CancelOnShutdown.begin(context, launcher)) {
            String key;
            try (FlomClient client = new FlomClient(clientSettings(settings, "flom"), trace)) {
                key = DetachedLock.leave(
                        client, new LockRequester(client, settings, context, trace).acquire(), settings.takeMillis);
            } catch (FlomException e) {
                throw CommandFailure.error("flom: --take=" + TimeWithUnit.of(settings.takeMillis) + ": "
                        + EscapedText.of(String.valueOf(e.getMessage())));
            }
            if (cancellation == null || !Thread.interrupted()) {
                output.out(key);
                if (!output.hasLostOutput()) {
                    return ExitStatus.OK;
                }
            }
            // The key was not delivered, so no command could release the lock.
            releaseKey(settings, trace, key);
            throw CommandFailure.error("flom: the key cannot be written to stdout; the lock is released");
        }
    }

    private int extend(CommandSettings settings, CommandTrace trace, String value) throws CommandFailure {
        try (FlomClient client = new FlomClient(clientSettings(settings, null), trace)) {
            return DetachedLock.extend(client, value, output);
        } catch (FlomException e) {
            throw new RequestFailures(settings).noServer(e);
        }
    }

    private int releaseKey(CommandSettings settings, CommandTrace trace, @Nullable String key) throws CommandFailure {
        try (FlomClient client = new FlomClient(clientSettings(settings, null), trace)) {
            return DetachedLock.release(client, key == null ? "" : key, output);
        } catch (FlomException e) {
            throw new RequestFailures(settings).noServer(e);
        }
    }

    private int runLocked(CommandSettings settings, CommandTrace trace, List<String> words, int wordsBefore)
            throws CommandFailure, InterruptedException {
        try (CancelOnShutdown cancellation =
                        settings.leaseMillis == 0 ? null : CancelOnShutdown.begin(context, launcher);
                FlomClient client = new FlomClient(clientSettings(settings, programOf(words)), trace)) {
            HeldLock lock = acquireIfPossible(new LockRequester(client, settings, context, trace), settings);
            if (cancellation != null) {
                cancellation.end();
            }
            if (lock != null && lock.warning() != null) {
                output.err("flom: " + lock.warning());
            }
            if (settings.verbose && lock != null && lock.element() != null) {
                output.out("Locked element is '" + EscapedText.of(String.join(" ", lock.elements())) + "'");
            }
            int status =
                    new LockedCommandRunner(lock, settings, context, launcher, trace, mark).run(words, wordsBefore);
            trace.step("disconnect");
            return status;
        }
    }

    /** Returns null if no server answers, and the command may run without a lock. */
    private @Nullable HeldLock acquireIfPossible(LockRequester requester, CommandSettings settings)
            throws CommandFailure, InterruptedException {
        try {
            return requester.acquire();
        } catch (CommandFailure failure) {
            if (!settings.runsWithoutServer || !failure.isNoServer()) {
                throw failure;
            }
            output.err(failure.cause() + "; running the command without a lock");
            return null;
        }
    }

    /** Returns the program name for other clients, without arguments, which may be secret. */
    private static String programOf(List<String> words) {
        String path = words.get(0);
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the prefix of this user's processes on this host in the server's listings. */
    private String user(CommandSettings settings) {
        String process = String.valueOf(clientSettings(settings, "flom").process());
        return process.substring(0, process.indexOf(' ') + 1);
    }

    private ClientSettings clientSettings(CommandSettings settings, @Nullable String program) {
        String traceparent = context.environment().get("TRACEPARENT");
        return ClientSettings.builder(server(settings))
                .networkInterface(settings.networkInterface)
                .discovery(new DiscoverySettings(
                        settings.discoveryAttempts,
                        Duration.ofMillis(settings.discoveryTimeoutMillis),
                        settings.discoveryTtl))
                .keepalive(new Keepalive(
                        settings.keepaliveTimeSeconds, settings.keepaliveIntervalSeconds, settings.keepaliveProbes))
                .reconnectTimeout(Duration.ofMillis(settings.reconnectTimeoutMillis))
                // Long enough for a cluster to elect a leader, so that no job is skipped.
                .tryTimeout(TRY_TIMEOUT)
                .heartbeat(Duration.ofMillis(settings.heartbeatMillis))
                .lease(settings.leaseMillis == 0 ? null : Duration.ofMillis(settings.leaseMillis))
                .tls(settings.tls())
                .program(program)
                .task(TaskName.within(
                        OuterCommand.waiting(process(), context.environment().get(ProcessTree.MARK_VARIABLE)), mark))
                .traceparent(() -> traceparent)
                .build();
    }

    private static ServerAddress server(CommandSettings settings) {
        if (settings.socketName != null) {
            return new ServerAddress.Unix(Path.of(settings.socketName));
        }
        if (settings.unicastAddress != null) {
            return settings.unicastServer();
        }
        String group = settings.multicastAddress == null ? "" : settings.multicastAddress;
        return new ServerAddress.Multicast(group, settings.multicastPort);
    }
}
