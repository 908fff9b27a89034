package io.flomd.chart;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Extracts the fenced code blocks of a Markdown page. */
public final class PageBlocks {
    private static final Pattern BLOCK = Pattern.compile("(?s)\n```\\w*\n(.*?)\n```");

    private PageBlocks() {}

    static List<String> of(Path page) {
        return BLOCK.matcher(Chart.read(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the first block that contains this text. */
    public static String with(String text, Path page) {
        return of(page).stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no block with " + text));
    }
}
