package io.flomd.cli.admin;

import io.flomd.cli.options.CommandLine;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.Options;
import io.flomd.cli.service.LockListing.Entry;
import io.flomd.cli.service.LockListing.State;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import io.flomd.http.HttpCall;
import io.flomd.json.JsonStream;
import io.flomd.json.Problem;
import io.flomd.text.EscapedText;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** {@code flom --release NAME|TOKEN --reason TEXT [--now]}: revokes a lock and closes the holder's connection. */
public record ReleaseCommand(ServiceHttp http, CommandLine line, Output output) {
    /** The problem type with which a read-only service rejects every change, even if the operator token is valid. */
    private static final String NO_CHANGES = ":no-changes";

    /**
     * Revokes the lock, and prints what was released, and who holds the lock now or when it passes on. The output is
     * plain sentences on a terminal, and JSON otherwise.
     */
    public int run() throws CommandFailure {
        String reason = line.text(Options.REASON);
        if (reason == null || reason.isBlank()) {
            throw CommandFailure.error(
                    "flom: --release requires --reason TEXT, which is sent to the holder and logged");
        }
        String path = "/api/v1/locks/" + HttpCall.encode(token(String.valueOf(line.text(Options.RELEASE))));
        String query = "?reason=" + HttpCall.encode(reason) + (line.has(Options.NOW) ? "&now=true" : "");
        ServiceHttp.Answer answer = http.asOperator("DELETE", path + query);
        requireChanged(answer);
        String text = answer.text();
        if (line.has(Options.JSON) || output.terminalWidth() == 0) {
            output.out(text);
            return ExitStatus.OK;
        }
        try {
            TerminalViews.release(JsonStream.parseObject(text)).forEach(output::out);
        } catch (IOException e) {
            throw answer.unreadable(e);
        }
        return ExitStatus.OK;
    }

    /**
     * Returns the fencing token of the lock to revoke.
     *
     * @param lock a fencing token, or the name of a resource with exactly one holder
     */
    private String token(String lock) throws CommandFailure {
        if (lock.matches("[0-9]*")) {
            return lock;
        }
        String name = CommandSettings.shownName(lock);
        List<Entry> holders = http.listing(name, "").entries().stream()
                .filter(entry -> entry.isHolder() && entry.resource().equals(name))
                .toList();
        if (!holders.stream().allMatch(Entry::isChild)) {
            // A reservation and its job can have the same name. Revoking the reservation ends both.
            holders = holders.stream().filter(holder -> !holder.isChild()).toList();
        }
        if (!line.has(Options.NOW) && !holders.isEmpty()) {
            // Only --now changes a stopping lock. If there is no other, the server's answer says so.
            List<Entry> running = holders.stream()
                    .filter(holder -> holder.state() != State.STOPPING)
                    .toList();
            holders = running.isEmpty() ? holders.subList(0, 1) : running;
        }
        if (holders.isEmpty()) {
            throw CommandFailure.error("flom: --release: " + http.explainUnused(name));
        }
        if (holders.size() > 1) {
            throw CommandFailure.error("flom: --release: '" + EscapedText.of(lock) + "' has " + holders.size()
                    + " holders; specify one by its token: "
                    + holders.stream()
                            .map(holder -> EscapedText.of(holder.token() + " (" + holder.client() + ")"))
                            .collect(Collectors.joining(", ")));
        }
        return holders.get(0).token();
    }

    /** Throws the matching failure if the service has refused an operator's change. */
    static void requireChanged(ServiceHttp.Answer answer) throws CommandFailure {
        if (!answer.response().isOk()) {
            Problem problem = answer.response().problem();
            throw answer.isRefused() && !problem.type().endsWith(NO_CHANGES)
                    ? answer.refusal()
                    : CommandFailure.error(
                            "flom: HTTP status " + answer.status() + ": " + EscapedText.of(problem.detail()));
        }
    }
}
