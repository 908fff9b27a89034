package io.flomd.cli.service;

import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.http.HttpCall;
import io.flomd.json.JsonObject;
import io.flomd.json.JsonStream;
import io.flomd.json.JsonTooLongException;
import io.flomd.text.TimeWithUnit;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the scheduled jobs from a server that is ready. The records of any other server may be outdated. */
public record JobList(ServiceHttp http, boolean onlyFailing) {
    private static final int PAGE_SIZE = 500;
    /** Ends a list that never would. These pages hold ten times as many jobs as a server keeps. */
    private static final int MAX_PAGES = 200;

    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 5_000;

    /**
     * Returns the jobs in the order of their names. Waits for a server for the reconnect timeout.
     *
     * @param extract returns what to retain of a job, because the whole histories of all jobs need much memory
     * @param onWait is called once if the first round finds no server
     */
    public <T> List<T> read(Function<JsonObject, T> extract, Consumer<CommandFailure> onWait)
            throws CommandFailure, InterruptedException {
        long start = System.nanoTime();
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            try {
                return readFromAny(extract);
            } catch (CommandFailure failure) {
                long left = http.settings().reconnectTimeoutMillis
                        - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                if (!failure.isNoServer()) {
                    throw failure;
                } else if (left <= 0) {
                    long millis = http.settings().reconnectTimeoutMillis;
                    throw failure.because(
                            "no server was ready" + (millis == 0 ? "" : " within " + TimeWithUnit.of(millis))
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
    private <T> List<T> readFromAny(Function<JsonObject, T> extract) throws CommandFailure {
        List<CommandFailure> failures = new ArrayList<>();
        for (ServiceUrl service : http.services()) {
            try {
                return readFrom(service, extract);
            } catch (CommandFailure failure) {
                failures.add(failure);
            }
        }
        throw failures.get(0);
    }

    private <T> List<T> readFrom(ServiceUrl service, Function<JsonObject, T> extract) throws CommandFailure {
        requireValid(service);
        Boolean isReady = get(service, "/api/v1/info", json -> json.readObject().flag("ready"));
        if (isReady == null) {
            throw unsuitable(service);
        } else if (!isReady) {
            throw unavailable("the server at " + service + " is not ready; see its log");
        }
        List<T> jobs = new ArrayList<>();
        String path = "/api/v1/jobs?limit=" + PAGE_SIZE + (onlyFailing ? "&failing=true" : "");
        String cursor = "";
        for (int page = 0; page < MAX_PAGES; page++) {
            String next = get(service, path + cursor, json -> readPage(json, job -> jobs.add(extract.apply(job))));
            if (next == null) {
                throw unsuitable(service);
            } else if (next.isEmpty()) {
                return jobs;
            }
            cursor = "&cursor=" + HttpCall.encode(next);
        }
        throw CommandFailure.error("flom: the list of jobs at " + service + " is longer than the limit of " + MAX_PAGES
                + " pages of " + PAGE_SIZE + " jobs");
    }

    /**
     * Returns the cursor of the next page, which is empty after the last one. Returns null for any other response than
     * a page of flomd 1.3.0 or later, because that must not pass for a list without failures.
     */
    private static @Nullable String readPage(JsonStream json, Consumer<JsonObject> onJob) throws IOException {
        Set<String> missing = new HashSet<>(Set.of("items", "total"));
        String next = "";
        json.beginObject();
        while (json.hasNext()) {
            String member = json.readName();
            missing.remove(member);
            switch (member) {
                case "items" -> {
                    json.beginArray();
                    while (json.hasNext()) {
                        onJob.accept(json.readObject());
                    }
                }
                case "next" -> next = json.readText();
                default -> json.skipValue();
            }
        }
        return missing.isEmpty() ? next : null;
    }

    private static void requireValid(ServiceUrl service) throws CommandFailure {
        try {
            service.port();
        } catch (MalformedURLException e) {
            throw CommandFailure.error("flom: the address " + service + " is invalid: " + e.getMessage());
        }
    }

    @FunctionalInterface
    private interface Body<T> {
        @Nullable
        T read(JsonStream json) throws IOException;
    }

    private <T> @Nullable T get(ServiceUrl service, String path, Body<T> body) throws CommandFailure {
        ServiceHttp.Answer answer = http.get(service, path);
        if (answer.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
            throw unavailable(answer.url() + " responded with HTTP status " + answer.status());
        } else if (answer.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw unsuitable(service);
        }
        try (Reader text = new InputStreamReader(answer.requireOk().body(), StandardCharsets.UTF_8)) {
            return body.read(new JsonStream(text));
        } catch (JsonTooLongException e) {
            throw answer.unreadable(e);
        } catch (IOException e) {
            // The server may have stopped in the middle of its response, or a proxy may answer in its place.
            throw answer.unreadable(e).asNoServer(http.settings().status(ExitCase.NO_SERVER));
        }
    }

    private static CommandFailure unsuitable(ServiceUrl service) {
        return CommandFailure.error(
                "flom: " + service
                        + " has no list of jobs that --jobs can use; check the address, or upgrade the server to flomd 1.3.0 or later");
    }

    private CommandFailure unavailable(String why) {
        return CommandFailure.error("flom: " + why).asNoServer(http.settings().status(ExitCase.NO_SERVER));
    }
}
