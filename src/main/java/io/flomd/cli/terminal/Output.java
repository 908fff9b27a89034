package io.flomd.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes whole lines to flom's stdout and stderr, in UTF-8. */
public final class Output {
    private final PrintStream out;
    private final PrintStream err;
    /** Whether {@link #out} is the standard output of this process. */
    private final boolean isOfProcess;

    private final int fixedWidth;
    private final AtomicBoolean hasOutageNotice = new AtomicBoolean();

    public Output(OutputStream out, OutputStream err) {
        this(out, err, 0);
    }

    /**
     * Creates an output that can simulate a terminal.
     *
     * @param terminalWidth the number of columns of {@code out}, or 0 if it is not a terminal
     */
    public Output(OutputStream out, OutputStream err, int terminalWidth) {
        this(out, err, false, terminalWidth);
    }

    private Output(OutputStream out, OutputStream err, boolean isOfProcess, int fixedWidth) {
        this.out = new PrintStream(out, true, StandardCharsets.UTF_8);
        this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
        this.isOfProcess = isOfProcess;
        this.fixedWidth = fixedWidth;
    }

    /** Returns an output on the standard streams of this process. It writes UTF-8 whatever the locale. */
    public static Output ofProcess() {
        return new Output(new FileOutputStream(FileDescriptor.out), new FileOutputStream(FileDescriptor.err), true, 0);
    }

    /** Returns the number of columns of stdout; 0 if it is not a terminal. */
    public int terminalWidth() {
        return isOfProcess ? StandardStreams.terminalWidth() : fixedWidth;
    }

    public void out(String line) {
        print(out, line);
    }

    /** Prints a part of a text that is too long to be held in memory, and adds no line break. */
    public void outPart(String part) {
        out.print(part);
    }

    /** Whether a write to stdout failed, because its reader is gone or the disk is full. */
    public boolean hasLostOutput() {
        return out.checkError();
    }

    public void err(String line) {
        print(err, line);
    }

    /** Prints a line to stderr on a new thread, because a full pipe would block the caller. Returns that thread. */
    public Thread startErr(String line) {
        UrgentThread printer = new UrgentThread("flom-complaint") {
            @Override
            public void run() {
                err(line);
            }
        };
        printer.setDaemon(true);
        printer.begin();
        return printer;
    }

    /** Returns true for the first caller, so that a run says only once that it waits for a server. */
    public boolean claimOutageNotice() {
        return !hasOutageNotice.getAndSet(true);
    }

    /** Prints a warning in GLib's format, like the original FLoM command. */
    public void warning(String text) {
        String time = DateTimeFormatter.ofPattern("HH:mm:ss.SSS").format(LocalTime.now(ZoneId.systemDefault()));
        print(err, "\n** (flom:" + ProcessHandle.current().pid() + "): WARNING **: " + time + ": " + text + "\n");
    }

    private static void print(PrintStream stream, String line) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        stream.write(bytes, 0, bytes.length);
        stream.flush();
    }
}
