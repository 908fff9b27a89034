package io.flomd.network.matrix;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the findings of a cell with those that known defects must cause. */
record Verdict(Set<Finding> found, Map<Finding, KnownDefect> expected) {
    /** Returns the findings that no known defect explains. */
    List<Finding> unexpected() {
        return found.stream().filter(finding -> !expected.containsKey(finding)).toList();
    }

    /** Returns the expected findings that did not occur. Their entries in {@link KnownDefect} are out of date. */
    List<Finding> missing() {
        return expected.keySet().stream()
                .filter(finding -> !found.contains(finding))
                .toList();
    }

    boolean isAsExpected() {
        return unexpected().isEmpty() && missing().isEmpty();
    }

    @Override
    public String toString() {
        return "unexpected: %s; expected by KnownDefect, but not found: %s; known defects: %s"
                .formatted(
                        unexpected(),
                        missing(),
                        expected.values().stream().distinct().toList());
    }
}
