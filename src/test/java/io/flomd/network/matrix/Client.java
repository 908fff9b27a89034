package io.flomd.network.matrix;

/** The clients that share each fault. All of them use their default timers. */
enum Client {
    FLOM,
    FLOM_LEASE,
    CRONTAB,
    JAVA,
    SPRING,
    PYTHON,
    NODE;

    boolean hasLease() {
        return this != FLOM && this != JAVA;
    }

    boolean attachesLease() {
        return this == SPRING || this == PYTHON || this == NODE;
    }

    /** Returns the name of the lock that only this kind of client uses. */
    String lock() {
        return this == CRONTAB ? "/nightly" : "/" + Cell.word(this) + "-job";
    }
}
