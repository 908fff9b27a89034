package io.flomd.cli.service;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.restart.Place;
import io.flomd.restart.RestartNotes;
import io.flomd.text.EscapedText;
import io.flomd.wire.PortAlias;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;

/**
 * Chooses between the user's socket and the loopback port if the settings have no address (ADR-31). It sends nothing,
 * and the choice then counts as a configured address, so the same rules for TLS and tokens apply.
 */
public record DefaultServer(CommandSettings settings, CommandContext context) {
    private static final int CONNECT_MILLIS = 1000;

    /**
     * Chooses the server, unless the settings name one.
     *
     * @throws CommandFailure if both answer, because they may have different lock tables
     */
    public void choose() throws CommandFailure {
        if (settings.hasAddress) {
            return;
        }
        String socket = context.defaultSocket();
        boolean isAtSocket = answersAt(socket);
        boolean isAtPort = answersAtPort() && !(isAtSocket && PortAlias.exists(Path.of(socket), settings.unicastPort));
        if (isAtSocket && isAtPort) {
            throw CommandFailure.error("flom: no address is set, and servers answer both at socket "
                    + EscapedText.of(socket) + " and at " + loopback(settings) + "; choose one with -s "
                    + EscapedText.of(socket) + " or -a " + ServiceHttp.LOOPBACK + ", or stop the other");
        } else if (isAtPort || (!isAtSocket && settings.asksForServer() && isRestartingAtPort())) {
            settings.usePermanentServer(ServiceHttp.LOOPBACK);
        } else if (!isAtSocket && !settings.asksForServer() && !hasNote(Place.ofSocket(Path.of(socket)))) {
            settings.expectNoServer(hasNote(Place.ofPort(settings.unicastPort)));
        }
    }

    private boolean hasNote(Place place) {
        return !RestartNotes.ofHost(context.tempDirectory())
                .find(List.of(place))
                .isEmpty();
    }

    static String loopback(CommandSettings settings) {
        return ServiceHttp.LOOPBACK + ":" + settings.unicastPort;
    }

    /** A temporary server on the socket would know none of the locks that the server on the port has promised. */
    private boolean isRestartingAtPort() {
        return new RestartWait(
                        RestartNotes.ofHost(context.tempDirectory()),
                        List.of(Place.ofPort(settings.unicastPort)),
                        context.output())
                .isServerExpected(System.nanoTime());
    }

    /** A server that is too busy to accept the connection counts, and so does one that denies access. */
    private static boolean answersAt(String socket) {
        File file = new File(socket);
        if (!file.exists()) {
            return false;
        }
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException leftBehind) {
            return false;
        } catch (IOException busyOrRemoved) {
            return file.exists();
        }
    }

    /** A server that is too busy to accept the connection counts. A free loopback port refuses it at once. */
    private boolean answersAtPort() throws CommandFailure {
        if (settings.unicastPort < 1 || settings.unicastPort > ServerStarter.MAX_PORT) {
            throw CommandFailure.error(
                    "flom: port " + settings.unicastPort + " is not between 1 and " + ServerStarter.MAX_PORT);
        }
        try (Socket socket = new Socket()) {
            InetAddress loopback = InetAddress.getAllByName(ServiceHttp.LOOPBACK)[0];
            // A TLS server reports a connection without a handshake as a rejected client.
            boolean usesTls = settings.tlsCaCertificate != null || settings.tokenFile != null;
            if (!usesTls || ListeningUser.at(loopback, settings.unicastPort) == null) {
                socket.connect(new InetSocketAddress(loopback, settings.unicastPort), CONNECT_MILLIS);
            }
            return true;
        } catch (SocketTimeoutException busy) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
