package io.flomd.architecture.tangled.table;

import java.util.ArrayList;
import java.util.List;

/** Violation: recurses to a depth that the caller controls. */
final class Recurses {
    private final List<Recurses> below = new ArrayList<>();

    int depth() {
        return below.isEmpty() ? 0 : 1 + below.get(0).depth();
    }

    void visit() {
        below.forEach(one -> one.visit());
    }
}
