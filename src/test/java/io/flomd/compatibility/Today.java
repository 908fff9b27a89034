package io.flomd.compatibility;

import io.flomd.cli.CommandRun;
import io.flomd.flomconf.FlomConfKey;
import io.flomd.observability.LockMeters;
import io.flomd.observability.MetricsPageTest;
import io.flomd.server.TestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.io.Resource;
import tools.jackson.databind.json.JsonMapper;

/** Lists the current public interfaces of flomd, one item per line. */
final class Today {
    /** Matches an option in the help text: its short name, long name and argument. */
    private static final Pattern OPTION = Pattern.compile("(?m)^  (-\\S, )?(--[a-z-]+)(=| \\[)?");

    private Today() {}

    /** Returns the supported types of the libraries, with their members. */
    static Set<String> libraries() throws IOException, URISyntaxException, ClassNotFoundException {
        return PublicApi.of(SupportedTypes.all());
    }

    /** Returns the options of the command and the keys of its configuration file. */
    static Set<String> command() {
        Set<String> lines = Arrays.stream(FlomConfKey.values())
                .map(FlomConfKey::label)
                .collect(Collectors.toCollection(TreeSet::new));
        lines.addAll(options(CommandRun.of("--help-all").out()));
        return lines;
    }

    /** Returns the options that a help text lists. */
    static Set<String> options(String help) {
        Set<String> lines = new TreeSet<>();
        Matcher option = OPTION.matcher(help);
        while (option.find()) {
            String value = option.group(3) == null ? "" : option.group(3).equals("=") ? "=…" : " […]";
            lines.add((option.group(1) == null ? "" : option.group(1)) + option.group(2) + value);
        }
        return lines;
    }

    /**
     * Returns the service and HTTP settings in an application.yml with their values. List elements get one line each.
     */
    static Set<String> settings(Resource file) throws IOException {
        EnumerablePropertySource<?> source = (EnumerablePropertySource<?>)
                new YamlPropertySourceLoader().load("yml", file).get(0);
        return Stream.of(source.getPropertyNames())
                .filter(name -> name.matches("(flom|server|management)\\..*"))
                .flatMap(name -> Stream.of(
                                String.valueOf(source.getProperty(name)).split(",", -1))
                        .map(value -> name + "=" + value))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the Prometheus series with their types and labels. */
    static Set<String> meters() {
        return Arrays.stream(LockMeters.values())
                .map(meter -> MetricsPageTest.series(meter) + " "
                        + meter.getType().name().toLowerCase(Locale.ROOT)
                        + Arrays.stream(meter.getKeyNames())
                                .map(tag -> " " + tag.asString())
                                .sorted()
                                .collect(Collectors.joining()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the HTTP routes of a running service and the fields of their responses. The responses are requested while
     * a lock has a holder and waiters.
     */
    static Set<String> routes(URI http, InetSocketAddress locks) throws IOException, InterruptedException {
        Set<String> lines = new TreeSet<>();
        try (TestClient first = new TestClient(locks);
                TestClient second = new TestClient(locks);
                TestClient waiter = new TestClient(locks);
                TestClient early = new TestClient(locks)) {
            first.lock("a.b");
            second.lock("a.b");
            waiter.lock("a.b");
            early.send(TestClient.lockMessage("none", 5, true).replace("create=\"1\"", "create=\"0\""))
                    .receive();
            for (String path : List.of("/locks", "/locks/a.b")) {
                String json = get(http.resolve(path), "application/json");
                lines.addAll(JsonShape.of("get " + path, JsonMapper.shared().readTree(json)));
                String head = get(http.resolve(path), "text/plain")
                        .lines()
                        .findFirst()
                        .orElseThrow();
                List<String> columns = List.of(head.strip().split(" {2,}"));
                for (int i = 0; i < columns.size(); i++) {
                    lines.add("get " + path + " column " + i + " " + columns.get(i));
                }
            }
        }
        String description = get(http.resolve("/api/v1/openapi.json"), "application/json");
        if (!description.isEmpty()) {
            lines.addAll(JsonShape.ofRoutes(JsonMapper.shared().readTree(description)));
        }
        return lines;
    }

    /** Returns the response body, or an empty string unless the status is 200. */
    private static String get(URI uri, String type) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).header("Accept", type).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : "";
    }
}
