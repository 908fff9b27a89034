package io.flomd.cli;

import io.flomd.cli.process.Launcher;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.ExitStatus;
import io.flomd.cli.terminal.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs flom once against a simulated server, so that the JVM loads every class of a typical run.
 * {@code src/main/scripts/flom-archive} uses this to build the class data sharing archive.
 */
public final class TrainingRun {
    private static final int MAX_MESSAGE_BYTES = 4096;
    private static final String GRANT =
            "<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"1\" step=\"16\">"
                    + "<session peerid=\"training\"/><answer rc=\"0\" token=\"1\"/></msg>";

    private TrainingRun() {}

    /** Finishes with {@link System#exit} rather than a halt, so that the JVM writes its archive. */
    public static void main(String[] args) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread server = new Thread(
                    new Runnable() {
                        @Override
                        public void run() {
                            grantAll(listener);
                        }
                    },
                    "training-server");
            server.setDaemon(true);
            server.start();
            // Use a private configuration. This host's configuration may require TLS or a lease, and the simulated
            // server supports neither.
            Path conf = Files.createTempFile("flom", ".conf");
            Files.writeString(
                    conf, "[Daemon]\nUnicastAddress=127.0.0.1\nUnicastPort=" + listener.getLocalPort() + "\n");
            CommandContext context =
                    new CommandContext(Map.of(), conf, "training", conf, conf, List.of(conf), Output.ofProcess(), true);
            int status = new FlomCommand(context, Launcher.simulated(OutputStream.nullOutputStream()))
                    .run(new String[] {"-r", "training", "-o", "60000", "--", "true"});
            Files.delete(conf);
            System.exit(status);
        }
    }

    private static void grantAll(ServerSocket listener) {
        try (Socket socket = listener.accept()) {
            byte[] buffer = new byte[MAX_MESSAGE_BYTES];
            for (int length = socket.getInputStream().read(buffer);
                    length >= 0;
                    length = socket.getInputStream().read(buffer)) {
                // Over loopback the short request arrives in one read. The unlock message needs no answer.
                if (new String(buffer, 0, length, StandardCharsets.ISO_8859_1).contains("verb=\"1\"")) {
                    socket.getOutputStream().write(GRANT.getBytes(StandardCharsets.ISO_8859_1));
                }
            }
        } catch (IOException e) {
            System.exit(ExitStatus.GENERIC_ERROR);
        }
    }
}
