package io.flomd.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Aligns rows in columns that fit a terminal. If they are too wide, the table first drops optional columns from the
 * right, and then narrows the widest of the columns that may be shortened.
 */
final class TextTable {
    /** What happens to a column if the terminal is too narrow. */
    enum Fit {
        FIXED,
        /** Cells are truncated at the end. */
        CUT_END,
        /** Cells are shortened in the middle, which suits paths, because they often differ only at the end. */
        CUT_MIDDLE,
        OPTIONAL
    }

    record Column(String title, Fit fit) {}

    private static final int GAP = 2;
    private static final int MIN_WIDTH = 6;
    /** If a column would have to be shortened below this width, the table drops an optional column instead. */
    private static final int COMFORTABLE_WIDTH = 32;

    private static final String ELLIPSIS = "…";

    private final List<Column> columns;
    private final List<List<String>> rows = new ArrayList<>();
    /** The width of the widest cell of each column. */
    private final int[] naturalWidths;

    TextTable(List<Column> columns) {
        this.columns = columns;
        this.naturalWidths = new int[columns.size()];
        add(columns.stream().map(Column::title).toList());
    }

    /**
     * Adds a row.
     *
     * @param cells one text for each column, without control characters
     */
    void add(List<String> cells) {
        rows.add(cells);
        for (int i = 0; i < naturalWidths.length; i++) {
            naturalWidths[i] = Math.max(naturalWidths[i], width(cells.get(i)));
        }
    }

    List<String> lines(int terminalWidth) {
        int[] widths = widths(terminalWidth);
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = shorten(row.get(i), widths[i], columns.get(i).fit());
                line.append(cell).append(" ".repeat(widths[i] - width(cell) + GAP));
            }
            lines.add(shorten(line.toString().stripTrailing(), terminalWidth, Fit.CUT_END));
        }
        return lines;
    }

    /** Returns the widths of the columns that are shown. */
    private int[] widths(int terminalWidth) {
        int count = columns.size();
        while (columns.get(count - 1).fit() == Fit.OPTIONAL && total(count, COMFORTABLE_WIDTH) > terminalWidth) {
            count--;
        }
        int limit = terminalWidth;
        while (limit > MIN_WIDTH && total(count, limit) > terminalWidth) {
            limit--;
        }
        return widths(count, limit);
    }

    /**
     * Returns the widths of the first {@code count} columns.
     *
     * @param limit the maximum width of a flexible column
     */
    private int[] widths(int count, int limit) {
        return IntStream.range(0, count)
                .map(i -> isFlexible(columns.get(i)) ? Math.min(limit, naturalWidths[i]) : naturalWidths[i])
                .toArray();
    }

    private int total(int count, int limit) {
        return IntStream.of(widths(count, limit)).sum() + GAP * (count - 1);
    }

    private static boolean isFlexible(Column column) {
        return column.fit() == Fit.CUT_END || column.fit() == Fit.CUT_MIDDLE;
    }

    private static String shorten(String text, int maxWidth, Fit fit) {
        if (width(text) <= maxWidth) {
            return text;
        }
        int tailWidth = fit == Fit.CUT_MIDDLE ? maxWidth / 2 : 0;
        String tail = reverse(head(reverse(text), tailWidth));
        return head(text, maxWidth - 1 - width(tail)) + ELLIPSIS + tail;
    }

    /** Returns the longest prefix of the text that fits in this width. */
    private static String head(String text, int maxWidth) {
        int end = 0;
        int used = 0;
        while (end < text.length() && used + width(text.codePointAt(end)) <= maxWidth) {
            used += width(text.codePointAt(end));
            end = text.offsetByCodePoints(end, 1);
        }
        return text.substring(0, end);
    }

    private static String reverse(String text) {
        return new StringBuilder(text).reverse().toString();
    }

    /** Returns the number of cells that the text occupies in a terminal. */
    static int width(String text) {
        return text.codePoints().map(TextTable::width).sum();
    }

    /** Approximates {@code wcwidth}: combining marks take no cell, and East Asian characters and emoji take two. */
    private static int width(int c) {
        int type = Character.getType(c);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
            return 0;
        }
        boolean isWide = Character.isIdeographic(c)
                || (c >= 0x1100 && c <= 0x115F) // Hangul consonants
                || (c >= 0x2E80 && c <= 0xA4CF) // radicals, punctuation, kana
                || (c >= 0xAC00 && c <= 0xD7A3) // Hangul syllables
                || (c >= 0xFF01 && c <= 0xFF60) // full-width forms
                || (c >= 0x1F300 && c <= 0x1FAFF); // emoji
        return isWide ? 2 : 1;
    }
}
