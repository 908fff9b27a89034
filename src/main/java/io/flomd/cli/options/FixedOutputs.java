package io.flomd.cli.options;

import io.flomd.cli.terminal.Output;
import io.flomd.cli.terminal.SignalTable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Output that needs no configuration, such as the version. */
public final class FixedOutputs {
    private static final String VERSION = """
            flom: the command of flomd, a lock manager that speaks the FLoM protocol
            Copyright the authors of flomd
            License: Apache-2.0
            Package name: flomd; package version: %s; protocol level: 3
            Commit: %c
            TLS supported protocol(s): TLSv1.2 TLSv1.3
            Documentation: see src/docs/flom.md""";

    private static final String UNKNOWN = "unknown";

    private FixedOutputs() {}

    public static void describe(CommandLine line, Output output) {
        if (line.has(Options.VERSION)) {
            output.out(VERSION.replace("%s", version()).replace("%c", commit()));
        }
        if (line.has(Options.SIGNAL_LIST)) {
            output.out(SignalTable.listing());
        }
    }

    private static String version() {
        Module module = FixedOutputs.class.getModule();
        if (module.isNamed()) {
            return module.getDescriptor().rawVersion().orElse(UNKNOWN);
        }
        String version = FixedOutputs.class.getPackage().getImplementationVersion();
        return version == null ? UNKNOWN : version;
    }

    private static String commit() {
        Properties git = new Properties();
        try (InputStream in = FixedOutputs.class.getResourceAsStream("/git.properties")) {
            if (in != null) {
                git.load(in);
            }
        } catch (IOException e) {
            return UNKNOWN;
        }
        return git.getProperty("git.commit.id.full", UNKNOWN);
    }
}
