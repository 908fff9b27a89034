package io.flomd.client;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.TableLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A base class that provides a server with leases enabled, and creates clients for it. */
abstract class ClientFixture {
    static final Duration LIMIT = Duration.ofSeconds(60);

    static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 100);

    final TestServer server;
    private final List<FlomClient> clients = new ArrayList<>();

    ClientFixture() {
        this(new TestServer(LIMITS));
    }

    ClientFixture(TestServer server) {
        this.server = server;
    }

    ClientSettings.Builder settings() {
        return ClientSettings.builder(
                new ServerAddress.Tcp("127.0.0.1", server.address().getPort()));
    }

    FlomClient client(boolean hasLease) {
        FlomClient client = new FlomClient(
                settings().lease(hasLease ? Duration.ofSeconds(30) : null).build());
        clients.add(client);
        return client;
    }

    int waiters() {
        return server.view().resources().stream()
                .mapToInt(resource -> resource.waiters().size())
                .sum();
    }

    int holders() {
        return server.view().resources().stream()
                .mapToInt(resource -> resource.holders().size())
                .sum();
    }

    /** Returns the names of all locks that the server holds. */
    List<String> held() {
        return server.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .map(holder -> holder.name().text())
                .toList();
    }

    /** Revokes the first lock on the request's resource, as an operator does. */
    void revoke(LockRequest request) {
        LockView.Holder holder = server.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .filter(one -> one.name().equals(request.resource()))
                .findFirst()
                .orElseThrow();
        server.engine.revoke(holder.session(), holder.name(), holder.request(), "a test says so");
    }

    @AfterEach
    void stop() {
        clients.forEach(FlomClient::close);
        server.close();
    }
}
