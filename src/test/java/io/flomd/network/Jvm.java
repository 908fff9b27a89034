package io.flomd.network;

import io.flomd.wire.FlomMessage;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Starts the small client programs of these tests on a host. */
public final class Jvm {
    private Jvm() {}

    /**
     * Options for a short-lived JVM. They turn off the C2 compiler, which would use most of the CPU and finish too late
     * to help.
     */
    public static final List<String> SHORT_LIVED = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    public static String program() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    public static RunningProcess start(Host host, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program(), "-Xmx64m"));
        command.addAll(SHORT_LIVED);
        command.addAll(
                List.of("-cp", location(FlomMessage.class) + File.pathSeparator + location(Jvm.class), main.getName()));
        command.addAll(Arrays.asList(arguments));
        return host.start(command.toArray(new String[0]));
    }

    private static String location(Class<?> of) {
        try {
            return Path.of(of.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }
}
