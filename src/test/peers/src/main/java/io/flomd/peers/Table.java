package io.flomd.peers;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Collects the results of all rounds and formats their medians as Markdown. */
final class Table {
    private final Map<Measure, Map<Library, List<Double>>> values = new EnumMap<>(Measure.class);

    void add(Measure measure, Library library, double value) {
        values.computeIfAbsent(measure, key -> new EnumMap<>(Library.class))
                .computeIfAbsent(library, key -> new ArrayList<>())
                .add(value);
    }

    /**
     * Returns a table with a row per measurement and a column per library, followed by the rows in which flomd is not
     * the best.
     */
    String markdown() {
        List<Library> libraries = List.of(Library.values());
        StringBuilder text = new StringBuilder("| medians |");
        libraries.forEach(library -> text.append(' ').append(library.title).append(" |"));
        text.append("\n|").append("---|".repeat(1 + libraries.size())).append('\n');
        for (Measure measure : Measure.values()) {
            text.append("| ").append(measure.title).append(" |");
            libraries.forEach(library -> text.append(' ')
                    .append(measure.text(median(measure, library)))
                    .append(" |"));
            text.append('\n');
        }
        List<Library> others =
                libraries.stream().filter(library -> !library.isFlomd()).toList();
        List<Library> onDisk =
                others.stream().filter(library -> library.server.onDisk).toList();
        text.append("\nflomd is first in ").append(rank(Library.FLOMD_LEASE, others));
        text.append("\nAmong those that keep locks on disk, flomd is first in ")
                .append(rank(Library.FLOMD_ON_DISK, onDisk));
        return text.toString();
    }

    /** Describes in how many rows a library is the best, and which library is the best in each remaining row. */
    private String rank(Library own, List<Library> others) {
        List<String> lost = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            Library best = own;
            for (Library other : others) {
                if (measure.isBetter(median(measure, other), median(measure, best))) {
                    best = other;
                }
            }
            if (best != own) {
                lost.add("- " + measure.title + ": " + best.title + "\n");
            }
        }
        int all = Measure.values().length;
        return (all - lost.size()) + " of " + all + " rows"
                + (lost.isEmpty() ? ".\n" : ". Others are first in\n\n" + String.join("", lost));
    }

    /** Returns the median. For an even number of rounds, it is the upper middle value. */
    private double median(Measure measure, Library library) {
        List<Double> sorted = values.get(measure).get(library).stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }
}
