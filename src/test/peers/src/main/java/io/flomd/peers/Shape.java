package io.flomd.peers;

/** A workload, defined by its number of processes, threads and lock names. */
enum Shape {
    ALONE("1 thread", 1, 1, 1),
    OWN_NAMES("16 threads, 16 names", 1, 16, 16),
    ONE_NAME("16 threads, 1 name", 1, 16, 1),
    /** A library may hand a lock over within one process without its server, but it cannot do so between processes. */
    TWO_PROCESSES("2 processes, 8 threads each, 1 name", 2, 8, 1);

    final String title;
    final int processes;
    /** The number of threads in each process. */
    final int threads;

    private final int names;

    Shape(String title, int processes, int threads, int names) {
        this.title = title;
        this.processes = processes;
        this.threads = threads;
        this.names = names;
    }

    /** Returns the name of the lock that a thread uses. */
    String name(int thread) {
        return "lock" + thread % names;
    }

    /**
     * Returns whether the measured time includes the release. flomd does not wait for a response in unlock(), but other
     * libraries do, so timing lock() alone would not be a fair comparison.
     */
    boolean timesRelease() {
        return this == OWN_NAMES;
    }
}
