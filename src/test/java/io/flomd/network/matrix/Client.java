package io.flomd.network.matrix;

/**
 * The clients that share each fault. All of them use their default settings, except that the attached ones turn crash
 * detection on.
 */
enum Client {
    FLOM,
    FLOM_LEASE,
    /** The crontab line with {@code --keep}. */
    CRONTAB,
    /** The crontab line with {@code --once-per}. */
    ONCE_PER,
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

    boolean isSpring() {
        return this == SPRING || this == ATTACHED_SPRING;
    }

    boolean usesHttp() {
        return this == PYTHON || this == NODE || this == ATTACHED_PYTHON || this == ATTACHED_NODE;
    }

    boolean attachesLease() {
        return this == ATTACHED_SPRING || this == ATTACHED_PYTHON || this == ATTACHED_NODE;
    }

    /** Whether a server can tell from the close of a direct connection that the work has ended. */
    boolean endsWithItsProcess() {
        return this == JAVA || attachesLease();
    }

    boolean isScheduled() {
        return this == CRONTAB || this == ONCE_PER;
    }

    boolean isCommand() {
        return this == FLOM || this == FLOM_LEASE || isScheduled();
    }
}
