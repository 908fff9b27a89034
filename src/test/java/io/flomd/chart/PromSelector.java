package io.flomd.chart;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A series selector in a PromQL expression. The parser handles only the chart's expressions, in which every selector
 * has braces.
 *
 * @param series the metric name
 * @param matchers the label matchers, except those for labels that Prometheus adds when it scrapes
 */
record PromSelector(String series, List<Matching> matchers) {
    /**
     * A label matcher.
     *
     * @param regex whether the value is a regular expression
     */
    record Matching(String label, boolean regex, String value) {}

    /** Labels that Prometheus adds when it scrapes. */
    static final Set<String> OF_THE_SCRAPE = Set.of("namespace", "job", "instance", "pod", "service");

    private static final Pattern SELECTOR = Pattern.compile("([a-z_:][a-z0-9_:]*)\\{([^}]*)}");
    private static final Pattern MATCHER = Pattern.compile("([a-z_]+)(=~|=)\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) \\(([^)]*)\\)");
    private static final Pattern LEGEND = Pattern.compile("\\{\\{(\\w+)}}");
    private static final Pattern WORD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final Set<String> LANGUAGE = Set.of(
            "sum",
            "max",
            "min",
            "time",
            "by",
            "or",
            "on",
            "unless",
            "max_over_time",
            "rate",
            "increase",
            "topk",
            "changes",
            "absent",
            "histogram_quantile",
            "le",
            "__rate_interval");

    /** Returns all selectors in the expression. */
    static List<PromSelector> selectors(String expression) {
        List<PromSelector> selectors = new ArrayList<>();
        Matcher selector = SELECTOR.matcher(expression);
        while (selector.find()) {
            List<Matching> matchers = new ArrayList<>();
            Matcher matcher = MATCHER.matcher(selector.group(2));
            while (matcher.find()) {
                if (!OF_THE_SCRAPE.contains(matcher.group(1))) {
                    matchers.add(new Matching(matcher.group(1), matcher.group(2).equals("=~"), matcher.group(3)));
                }
            }
            selectors.add(new PromSelector(selector.group(1), matchers));
        }
        return selectors;
    }

    /** Returns the labels that the expression groups by or the legend shows, except those that Prometheus adds. */
    static Set<String> labels(String expression, String legend) {
        Set<String> labels = new TreeSet<>();
        Matcher grouping = GROUPING.matcher(expression);
        while (grouping.find()) {
            labels.addAll(List.of(grouping.group(1).split(", *")));
        }
        Matcher shown = LEGEND.matcher(legend);
        while (shown.find()) {
            labels.add(shown.group(1));
        }
        labels.removeAll(OF_THE_SCRAPE);
        return labels;
    }

    /**
     * Returns the words of the expression that this parser does not understand, because they are neither part of a
     * selector nor known PromQL keywords. A metric name without braces is an example.
     */
    static List<String> unread(String expression) {
        String rest = SELECTOR.matcher(expression).replaceAll(" ").replaceAll("\\[[^]]*]", " ");
        rest = GROUPING.matcher(rest).replaceAll("by");
        return WORD.matcher(rest)
                .results()
                .map(result -> result.group())
                .filter(word -> !LANGUAGE.contains(word))
                .toList();
    }

    /** Whether this selector matches a series with this name and these labels. */
    boolean matches(String name, Map<String, String> labels) {
        return series.equals(name)
                && matchers.stream().allMatch(matcher -> {
                    String value = labels.getOrDefault(matcher.label, "");
                    return matcher.regex ? value.matches(matcher.value) : value.equals(matcher.value);
                });
    }
}
