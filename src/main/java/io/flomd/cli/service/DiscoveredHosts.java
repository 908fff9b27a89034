package io.flomd.cli.service;

import io.flomd.cli.options.Action;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.ExitCase;
import io.flomd.cli.terminal.Output;
import io.flomd.client.ClientObserver;
import io.flomd.client.Discovery;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.ServerAddress;
import io.flomd.text.EscapedText;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

/** Finds the hosts whose HTTP API describes the server of a multicast group. */
record DiscoveredHosts(CommandSettings settings, Output output) {
    /**
     * Returns the hosts that answer in the group. If none does and no service name is set, it warns and returns this
     * host, whose server may not be ready. It does not do so for {@code --jobs}, which waits for the server instead.
     *
     * @param hasToken whether the user has given a token. Anyone can answer a query, so no other host may then be asked
     */
    List<String> of(boolean hasToken) throws CommandFailure {
        ServerAddress.Multicast target = settings.multicastServer();
        List<String> hosts = discover(target).stream()
                .flatMap(answer -> answer.places().stream())
                .map(Discovery.Found::host)
                .filter(host -> host.matches("[\\w.:%-]+"))
                .distinct()
                .toList();
        if (hosts.isEmpty() && (settings.serviceName != null || settings.action == Action.JOBS)) {
            throw CommandFailure.error("flom: no server answered discovery queries at "
                            + Discovery.describe(target, settings.serviceName))
                    .asNoServer(settings.status(ExitCase.NO_SERVER));
        } else if (hosts.isEmpty()) {
            output.err("flom: no server answered discovery queries at " + target + "; asking this host instead");
            return List.of(ServiceHttp.LOOPBACK);
        }
        List<String> trusted = hosts.stream()
                .filter(host -> !hasToken || ServerStarter.isLocalHost(host))
                .toList();
        if (trusted.isEmpty()) {
            throw CommandFailure.error("flom: discovery found " + String.join(", ", hosts)
                    + ", but a token is never sent to a discovered host; specify the server with -a or --show-url");
        }
        return trusted;
    }

    private List<Discovery.Answer> discover(ServerAddress.Multicast target) throws CommandFailure {
        try {
            NetworkInterface only =
                    settings.networkInterface == null ? null : NetworkInterface.getByName(settings.networkInterface);
            return new Discovery(
                            target, settings.serviceName, only, ClientFactory.discovery(settings), ClientObserver.NONE)
                    .findAll();
        } catch (FlomException | SocketException e) {
            if (e instanceof FlomException failure && FailureKind.of(failure) == FailureKind.NO_PATH) {
                return List.of();
            }
            throw CommandFailure.error("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
        }
    }
}
