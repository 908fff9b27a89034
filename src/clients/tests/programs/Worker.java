import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

/** A job of FaultMatrixIT. It returns normally after a loss, so the library must cause the failing exit status. */
public final class Worker {
    public static void main(String[] args) throws IOException, InterruptedException {
        try (FlomClient client = new FlomClient(ClientSettings.of(ServerAddress.tcp(args[0], 28015)));
                HeldLock lock = client.acquire(LockRequest.ofText(args[1]))) {
            work(Path.of(args[2]), lock.token().orElseThrow(), lock::isHeld);
        }
    }

    static void work(Path file, long token, BooleanSupplier isHeld) throws IOException {
        for (int step = 0; step < 9000 && isHeld.getAsBoolean(); step++) {
            writeStep(file, token);
            if (Files.exists(Path.of(file + ".finish"))) {
                Files.writeString(file, "done\n", StandardOpenOption.APPEND);
                return;
            }
            if (Files.exists(Path.of(file + ".exit"))) {
                System.exit(0);
            }
            if (!pause()) {
                break;
            }
        }
        // The job needs this long to stop.
        long end = System.currentTimeMillis() + Long.parseLong(System.getenv().getOrDefault("STOP_MILLIS", "0"));
        while (System.currentTimeMillis() < end) {
            writeStep(file, token);
            pause();
        }
    }

    private static void writeStep(Path file, long token) throws IOException {
        Files.writeString(file, System.currentTimeMillis() + " " + token + "\n", StandardOpenOption.APPEND);
    }

    /** Returns false if the thread was interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(100);
            return true;
        } catch (InterruptedException lost) {
            return false;
        }
    }
}
