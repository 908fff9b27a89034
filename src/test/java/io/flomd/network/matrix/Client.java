package io.flomd.network.matrix;

/**
 * The clients that share each fault. All of them use their default settings, except that the attached ones turn crash
 * detection on.
 */
enum Client {
    FLOM,
    FLOM_LEASE,
    CRONTAB,
    JAVA,
    SPRING,
    PYTHON,
    NODE,
    ATTACHED_SPRING,
    ATTACHED_PYTHON,
    ATTACHED_NODE;

    boolean hasLease() {
        return this != FLOM && this != JAVA;
    }

    boolean usesHttp() {
        return this == PYTHON || this == NODE || this == ATTACHED_PYTHON || this == ATTACHED_NODE;
    }

    boolean attachesLease() {
        return this == ATTACHED_SPRING || this == ATTACHED_PYTHON || this == ATTACHED_NODE;
    }

    /** Returns the name of the lock that only this kind of client uses. */
    String lock() {
        return this == CRONTAB ? "/nightly" : "/" + Cell.word(this) + "-job";
    }

    boolean isCommand() {
        return this == FLOM || this == FLOM_LEASE || this == CRONTAB;
    }
}
