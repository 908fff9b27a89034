package io.flomd.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/**
 * Loads the JDK's network classes in the background while the main thread parses the options. The two tasks take about
 * the same time.
 */
final class NetworkWarmUp extends Thread {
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
        try (Socket socket = new Socket()) {
            // Setting an option makes Java open the socket.
            socket.setTcpNoDelay(true);
        } catch (IOException notNow) {
            // Ignore the failure. If it persists, the real connection attempt will report it.
            return;
        }
    }
}
