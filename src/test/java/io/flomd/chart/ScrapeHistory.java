package io.flomd.chart;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Stretches real scrapes into series with one sample per minute. A value stays until the next scrape, except for an
 * age, which grows for as long as its gauge is not 0.
 */
final class ScrapeHistory {
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:[{](.*)[}])? ([-0-9.E]+)$");

    private final String rules = Chart.read(PackagedAlertsTest.FILE);
    private final Map<String, StringBuilder> values = new TreeMap<>();
    private Map<String, Long> ages = Map.of();
    private final Map<String, Long> greatestAges = new HashMap<>();
    private long minutes;

    /** Adds a scrape that stays true for this many minutes. An empty one means that the server is down. */
    void add(String scrape, long duration) {
        Map<String, String> samples = new HashMap<>();
        Map<String, Long> nextAges = new HashMap<>();
        SAMPLE.matcher(scrape + "\nup " + (scrape.isEmpty() ? 0 : 1))
                .results()
                .filter(sample ->
                        rules.contains(sample.group(1) + "{") || sample.group(1).contains("oldest"))
                .forEach(sample -> {
                    String series = sample.group(1) + "{job=\"flomd\",instance=\"a\","
                            + Objects.toString(sample.group(2), "") + "}";
                    BigDecimal value = new BigDecimal(sample.group(3));
                    boolean grows = sample.group(1).contains("oldest") && value.signum() > 0;
                    long age = ages.getOrDefault(series, 0L);
                    samples.put(series, (grows ? age + "+60" : value.toPlainString() + "+0") + "x" + (duration - 1));
                    nextAges.put(series, grows ? age + 60 * duration : 0);
                    greatestAges.merge(sample.group(1), nextAges.get(series), Math::max);
                    values.putIfAbsent(series, new StringBuilder(absent(minutes)));
                });
        values.forEach((series, text) ->
                text.append(' ').append(samples.getOrDefault(series, "stale " + absent(duration - 1))));
        ages = scrape.isEmpty() ? ages : nextAges;
        minutes += duration;
    }

    private static String absent(long samples) {
        return samples == 0 ? "" : "_x" + samples;
    }

    Duration greatestAge(String gauge) {
        return Duration.ofSeconds(greatestAges.get(gauge));
    }

    long minutes() {
        return minutes;
    }

    /**
     * Returns a promtool test of all packaged rules.
     *
     * @param alerts the labels {@code alertname} and {@code resource} of each alert that must have fired
     */
    String testThatExpects(List<String> alerts) {
        Object check = Map.of(
                "expr",
                "max by (alertname, resource) (max_over_time(ALERTS{alertstate=\"firing\"}[30d]))",
                "eval_time",
                (minutes - 1) + "m",
                "exp_samples",
                alerts.stream()
                        .map(labels -> Map.of("labels", labels, "value", 1))
                        .toList());
        Object series = values.entrySet().stream()
                .map(one -> Map.of(
                        "series",
                        one.getKey(),
                        "values",
                        one.getValue().toString().strip()))
                .toList();
        return Yamls.dump(Map.of(
                "rule_files", List.of(PackagedAlertsTest.FILE.toAbsolutePath().toString()),
                "tests",
                        List.of(Map.of("interval", "1m", "input_series", series, "promql_expr_test", List.of(check)))));
    }
}
