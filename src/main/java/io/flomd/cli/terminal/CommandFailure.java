package io.flomd.cli.terminal;

import org.jspecify.annotations.Nullable;

/** Makes flom print an error message and exit with a given status. */
public final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitStatus;
    private final @Nullable String outLine;
    private final @Nullable String reason;
    private final @Nullable String errLine;
    private final boolean isNoServer;

    private CommandFailure(
            int exitStatus,
            @Nullable String outLine,
            @Nullable String reason,
            @Nullable String errLine,
            boolean isNoServer) {
        super(errLine == null ? outLine : errLine, null, false, false);
        this.exitStatus = exitStatus;
        this.outLine = outLine;
        this.reason = reason;
        this.errLine = errLine;
        this.isNoServer = isNoServer;
    }

    /** Creates a failure with exit status 99 and this line on stderr. */
    public static CommandFailure error(String errLine) {
        return error(null, errLine);
    }

    /**
     * Creates a failure with exit status 99 that prints one line on stdout and one on stderr. Scripts written for FLoM
     * expect each line on that stream.
     */
    public static CommandFailure error(@Nullable String outLine, @Nullable String errLine) {
        return new CommandFailure(ExitStatus.GENERIC_ERROR, outLine, null, errLine, false);
    }

    public static CommandFailure silent(int exitStatus) {
        return new CommandFailure(exitStatus, null, null, null, false);
    }

    public static CommandFailure withStatus(int exitStatus, String errLine) {
        return new CommandFailure(exitStatus, null, null, errLine, false);
    }

    /** Returns a copy that prints an explanation before the line on stderr. */
    public CommandFailure because(String newReason) {
        return new CommandFailure(exitStatus, outLine, newReason, errLine, isNoServer);
    }

    /** Returns a copy that has this exit status and records that no server was reachable. */
    public CommandFailure asNoServer(int status) {
        return new CommandFailure(status, outLine, reason, errLine, true);
    }

    public boolean isNoServer() {
        return isNoServer;
    }

    /** Returns the line on stderr that explains the failure. */
    public String cause() {
        return reason == null ? String.valueOf(errLine) : "flom: " + reason;
    }

    public int exitStatus() {
        return exitStatus;
    }

    public void print(Output output) {
        if (outLine != null) {
            output.out(outLine);
        }
        if (reason != null) {
            output.err("flom: " + reason);
        }
        if (errLine != null) {
            output.err(errLine);
        }
    }
}
