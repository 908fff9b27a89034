package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.DoubleUnaryOperator;

/** One thread that uses the Java library. It maps seconds to locks per second. */
public final class LibraryLoad implements DoubleUnaryOperator {
    private final ClientSettings settings;

    public LibraryLoad(int port, boolean isLeased) {
        settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .lease(isLeased ? Duration.ofSeconds(30) : null)
                .build();
    }

    /** Loads this class together with the library of another build. */
    static DoubleUnaryOperator of(Path jar, int port, boolean isLeased)
            throws IOException, ReflectiveOperationException {
        URL[] path = {
            jar.resolveSibling("flom.jar").toUri().toURL(),
            LibraryLoad.class.getProtectionDomain().getCodeSource().getLocation()
        };
        return (DoubleUnaryOperator) new URLClassLoader(path, ClassLoader.getPlatformClassLoader())
                .loadClass(LibraryLoad.class.getName())
                .getConstructor(int.class, boolean.class)
                .newInstance(port, isLeased);
    }

    @Override
    public double applyAsDouble(double seconds) {
        try (FlomClient client = new FlomClient(settings)) {
            Lock lock = client.lock("library");
            long locks = 0;
            long start = System.nanoTime();
            while (System.nanoTime() - start < seconds * 1e9) {
                lock.lock();
                try {
                    locks++;
                } finally {
                    lock.unlock();
                }
            }
            return locks * 1e9 / (System.nanoTime() - start);
        }
    }
}
