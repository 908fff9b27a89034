package io.flomd.cli.admin;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Options;
import io.flomd.cli.service.LockListing;
import io.flomd.cli.service.LockListing.Entry;
import io.flomd.cli.service.LockListing.State;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import io.flomd.cli.terminal.StandardStreams;
import io.flomd.text.EscapedText;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code flom --show}: lists holders and waiters, and the recent runs of a scheduled job.
 *
 * @param name the resource to show; null for all
 * @param process prefix of the processes whose locks are shown; empty for all
 */
public record ShowCommand(
        ServiceHttp http,
        CommandSettings settings,
        CommandContext context,
        @Nullable String name,
        String process) {
    private static final int NO_SUCH_RESOURCE = 1;
    private static final String NO_LOCKS = "{\"resources\":[],\"awaitingCreation\":[]}";
    private static final int PART_LENGTH = 8192;
    private static final int WATCH_MILLIS = 2_000;
    /** Moves the cursor to the top left and clears the terminal. */
    private static final String CLEAR = "\u001b[H\u001b[J";

    /** Prints the listing. With {@code --watch}, repeats it until a request fails or stdout is closed. */
    public int run() throws CommandFailure, InterruptedException {
        Output output = context.output();
        boolean watches = settings.line.has(Options.WATCH);
        while (true) {
            // The terminal may have been resized.
            int width = output.terminalWidth();
            if (watches && width > 0) {
                output.out(CLEAR);
            }
            int status = show(width);
            if (!watches || output.hasLostOutput()) {
                return status;
            }
            Thread.sleep(WATCH_MILLIS);
        }
    }

    /**
     * Prints the listing once and returns the exit status.
     *
     * @param width the width of the terminal, or 0 if the output goes to a pipe or a file
     */
    private int show(int width) throws CommandFailure {
        boolean isJson = settings.line.has(Options.JSON);
        boolean isTable = width > 0 && !isJson;
        ServiceHttp.Answer answer = http.locks(name, process, isJson || isTable ? ServiceHttp.JSON : "text/plain");
        Map<ExitCase, Integer> statuses = settings.statuses;
        boolean isUnused = answer.status() == HttpURLConnection.HTTP_NOT_FOUND;
        JobView job = name != null && (isUnused || answer.response().isOk()) ? JobView.find(http, name) : null;
        if (job != null && !isJson) {
            job.lines(width).forEach(context.output()::out);
        }
        if (isUnused && job != null) {
            context.output().out(isJson ? job.addTo(NO_LOCKS) : "The lock is free.");
            return settings.status(ExitCase.FREE);
        } else if (isUnused && name != null) {
            if (!statuses.containsKey(ExitCase.FREE)) {
                context.output().err("flom: " + http.explainUnused(name));
            }
            context.output().err("Resource '" + EscapedText.of(name) + "' does not exist");
            return statuses.getOrDefault(ExitCase.FREE, NO_SUCH_RESOURCE);
        }
        if (job != null && !isJson) {
            context.output().out("");
        }
        if (isTable) {
            TerminalViews.listing(answer.listing(), width).forEach(context.output()::out);
        } else {
            copy(answer, isJson ? job : null);
        }
        return name == null || statuses.isEmpty() ? ExitStatus.OK : status(http.listing(name, process));
    }

    /** Prints the listing as it arrives, because it may be long. In JSON, it is a single line. */
    private void copy(ServiceHttp.Answer answer, @Nullable JobView addedJob) throws CommandFailure {
        Output output = context.output();
        try (Reader listing = new InputStreamReader(answer.requireOk().body(), StandardCharsets.UTF_8)) {
            char[] buffer = new char[PART_LENGTH];
            String part = "";
            for (int length = listing.read(buffer);
                    length >= 0 && !output.hasLostOutput();
                    length = listing.read(buffer)) {
                boolean isFirst = part.isEmpty();
                part = new String(buffer, 0, length);
                output.outPart(isFirst && addedJob != null ? addedJob.addTo(part) : part);
            }
            if (!part.isEmpty() && !part.endsWith("\n")) {
                output.out("");
            }
        } catch (IOException e) {
            throw answer.unreadable(e);
        }
        // A failed write to a pipe is normal, for example when the output is piped to "head". A failed write to a file
        // is an error.
        if (output.hasLostOutput()
                && context.ownsProcess()
                && StandardStreams.target(1).startsWith("/")) {
            throw CommandFailure.error("flom: the output cannot be written to " + StandardStreams.target(1));
        }
    }

    private int status(LockListing listing) {
        ExitCase found = ExitCase.FREE;
        for (Entry entry : listing.entries()) {
            // The job of a stopping lock may still be running.
            if (entry.state() == State.HELD || entry.state() == State.STOPPING) {
                return settings.status(ExitCase.HELD);
            }
            found = entry.state() == State.KEPT ? ExitCase.KEPT : found;
        }
        return settings.status(found);
    }
}
