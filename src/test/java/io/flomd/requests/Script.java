package io.flomd.requests;

import io.flomd.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** @param isShrunk whether the script was produced by shrinking a failing script */
record Script(List<Step> steps, boolean isShrunk) implements Seeds.Steps<Script> {

    @Override
    public int size() {
        return steps.size();
    }

    @Override
    public Script without(int from, int to) {
        List<Step> fewer = new ArrayList<>(steps.subList(0, from));
        fewer.addAll(steps.subList(to, steps.size()));
        return new Script(fewer, true);
    }

    @Override
    public String toString() {
        return steps.stream().map(step -> "\n    " + step).collect(Collectors.joining());
    }
}
