package io.flomd.network.matrix;

/**
 * The result of one cell.
 *
 * @param report the figures, and everything that explains a result other than a pass
 */
record Verdict(Kind kind, String report) {
    enum Kind {
        PASSED,
        /** The fault struck, and the jobs or the server then broke a rule. */
        VIOLATED,
        /** The trial did not get far enough to judge the jobs, so it says nothing about the fault. */
        UNTESTED
    }

    /** Reports a violation as a test failure, and an untested cell as a test error. */
    void requirePassed() {
        if (kind == Kind.VIOLATED) {
            throw new AssertionError(report);
        } else if (kind == Kind.UNTESTED) {
            throw new IllegalStateException("The cell was not tested: " + report);
        }
    }
}
