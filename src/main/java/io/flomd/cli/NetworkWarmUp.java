package io.flomd.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.Socket;

/**
 * Loads the JDK's network classes and the client's largest classes in the background, while the main thread parses the
 * options.
 */
final class NetworkWarmUp extends Thread {
    /** The largest classes that every request needs. They are named as text because most of them are not public. */
    private static final String[] CLASSES = {
        "io.flomd.client.FlomClient",
        "io.flomd.client.ConnectionPool",
        "io.flomd.client.LockAcquirer",
        "io.flomd.client.Connector",
        "io.flomd.client.LeaseRpc",
        "io.flomd.client.RequestRouter",
        "io.flomd.client.Connection",
        "io.flomd.wire.MessageWriter",
        "io.flomd.wire.MessageReader",
        "io.flomd.wire.FastRequestParser",
        "io.flomd.client.LockRequest",
        "io.flomd.client.Acquisition",
        "io.flomd.client.ConnectionRequest",
        "io.flomd.wire.MessageBuilder",
        "io.flomd.wire.MarkupParser",
        "io.flomd.client.HeldLock"
    };

    private NetworkWarmUp() {
        super("flom-network-start");
        setDaemon(true);
    }

    static void begin() {
        new NetworkWarmUp().start();
    }

    @Override
    public void run() {
        InetAddress.getLoopbackAddress();
        ProxySelector.getDefault();
        try (Socket socket = new Socket()) {
            // Setting an option makes Java open the socket.
            socket.setTcpNoDelay(true);
            loadClasses();
        } catch (IOException | ClassNotFoundException notNow) {
            // The real connection attempt will report the cause.
            return;
        }
    }

    /** Does not initialize them, because two threads that initialize classes can deadlock. */
    static void loadClasses() throws ClassNotFoundException {
        for (String name : CLASSES) {
            Class.forName(name, false, NetworkWarmUp.class.getClassLoader());
        }
    }
}
