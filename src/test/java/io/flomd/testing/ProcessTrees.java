package io.flomd.testing;

/** Cleans up the processes that a test has started. */
public final class ProcessTrees {
    private ProcessTrees() {}

    /** Sends SIGKILL to a process and all of its descendants, without waiting for them to exit. */
    public static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
