package io.flomd.cli.service;

import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.http.HttpCall;
import io.flomd.json.JsonObject;
import io.flomd.json.JsonReader;
import io.flomd.text.TimeWithUnit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads the scheduled jobs from a server that is ready. The records of any other server may be outdated. */
public record JobList(ServiceHttp http, boolean onlyFailing) {
    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 5_000;

    /**
     * Returns the jobs in the order of their names. Waits for a server for the reconnect timeout.
     *
     * @param onWait is called once if the first round finds no server
     */
    public List<JsonObject> read(Consumer<CommandFailure> onWait) throws CommandFailure, InterruptedException {
        long start = System.nanoTime();
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            try {
                return readFromAny();
            } catch (CommandFailure failure) {
                long left = http.settings().reconnectTimeoutMillis
                        - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                if (!failure.isNoServer()) {
                    throw failure;
                } else if (left <= 0) {
                    throw failure.because(
                            "no server was ready within " + TimeWithUnit.of(http.settings().reconnectTimeoutMillis)
                                    + "; it may be down, so that no job can run, or this host has the wrong address or TLS settings");
                } else if (pause == FIRST_PAUSE_MILLIS) {
                    onWait.accept(failure);
                }
                Thread.sleep(Math.min(pause, left));
            }
        }
    }

    /**
     * Tries each address once, and throws the failure of the first. A later address may demand a token only because it
     * is the external address of a local server that is starting.
     */
    private List<JsonObject> readFromAny() throws CommandFailure {
        List<CommandFailure> failures = new ArrayList<>();
        for (ServiceUrl service : http.services()) {
            try {
                return readFrom(service);
            } catch (CommandFailure failure) {
                failures.add(failure);
            }
        }
        throw failures.get(0);
    }

    private List<JsonObject> readFrom(ServiceUrl service) throws CommandFailure {
        requireValid(service);
        if (!(get(service, "/api/v1/info", "ready").members().get("ready") instanceof Boolean ready && ready)) {
            throw unavailable("the server at " + service + " is not ready; see its log");
        }
        List<JsonObject> jobs = new ArrayList<>();
        String next = "";
        do {
            JsonObject page = get(
                    service,
                    "/api/v1/jobs?limit=500" + (onlyFailing ? "&failing=true" : "")
                            + (next.isEmpty() ? "" : "&cursor=" + HttpCall.encode(next)),
                    "items");
            jobs.addAll(page.objects("items"));
            next = page.text("next");
        } while (!next.isEmpty());
        return jobs;
    }

    private static void requireValid(ServiceUrl service) throws CommandFailure {
        try {
            service.port();
        } catch (MalformedURLException e) {
            throw CommandFailure.error("flom: the address " + service + " is invalid: " + e.getMessage());
        }
    }

    /**
     * Returns the response, which must have this member. Another program's answer must not pass for a list without
     * failures.
     */
    private JsonObject get(ServiceUrl service, String path, String member) throws CommandFailure {
        ServiceHttp.Answer answer = http.get(service, path);
        if (answer.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
            throw unavailable(answer.url() + " responded with HTTP status " + answer.status());
        } else if (answer.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw unsuitable(service);
        }
        try (Reader body =
                new BufferedReader(new InputStreamReader(answer.requireOk().body(), StandardCharsets.UTF_8))) {
            JsonObject response = new JsonReader(body).readObject();
            if (!response.members().containsKey(member)) {
                throw unsuitable(service);
            }
            return response;
        } catch (IOException e) {
            // The server may have stopped in the middle of its response.
            throw answer.unreadable(e).asNoServer(http.settings().status(ExitCase.NO_SERVER));
        }
    }

    private static CommandFailure unsuitable(ServiceUrl service) {
        return CommandFailure.error("flom: " + service + " has no list of jobs; --jobs requires flomd 1.2.0 or later");
    }

    private CommandFailure unavailable(String why) {
        return CommandFailure.error("flom: " + why).asNoServer(http.settings().status(ExitCase.NO_SERVER));
    }
}
