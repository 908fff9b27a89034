package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.flomd.access.AccessRules;
import io.flomd.resource.JobMessage;
import io.flomd.server.TestServer;
import io.flomd.server.TlsTestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that a flomd before 1.3.0 cannot serve fails with the remedy, and is not served in a weaker form. */
class OutdatedServerTest extends ClientFixture {
    private static final String REMEDY = "upgrade the server to flomd 1.3.0 or later";
    private static final LockRequest A = LockRequest.ofText("/a");

    /** flomd 1.2.0 takes the details for a part of the step's name. */
    @Test
    void refusesJobIfServerCannotReadItsDetails() throws IOException {
        assertJobIsRefused(request -> request.name().replace("+", "_"));
    }

    /** flomd 1.1.0 takes a message about a job for a request with an invalid name. */
    @Test
    void refusesJobIfServerHasNoJobs() throws IOException {
        assertJobIsRefused(request ->
                request.name().startsWith(JobMessage.PREFIX) ? RequestRewriter.INVALID_NAME : request.name());
    }

    @Test
    void doesNotTakeTheLocksOfALeaseOneByOneIfServerHasNoCompoundRequests() throws IOException {
        LockRequest both = A.and(LockRequest.ofText("/b"));
        try (RequestRewriter old =
                        renaming(request -> request.options() == null ? request.name() : RequestRewriter.INVALID_NAME);
                FlomClient client = clientOf(old)) {
            assertThatThrownBy(() -> client.tryAcquire(both)).hasMessageContaining(REMEDY);
            assertThat(client.acquireAsync(both))
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withMessageContaining(REMEDY);
            assertThat(held()).isEmpty();
        }
    }

    @Test
    void doesNotSuggestUpgradeIfAccessRuleDeniesRequestWithOptions() {
        AccessRules rules = AccessRules.of(List.of("deny what=lock"));
        try (TestServer denying =
                        new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 1), rules, (command, effects) -> {});
                FlomClient client = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(
                                "127.0.0.1", denying.address().getPort()))
                        .lease(LIMIT)
                        .build())) {
            assertThatThrownBy(() -> client.acquire(A.withReason("hotfix")))
                    .hasMessageContaining("access rule")
                    .hasMessageNotContaining(REMEDY);
        }
    }

    /** With TLS, flomd 1.0.0 requires a client certificate. */
    @Test
    void namesTheRemedyIfServerHasNoTokens(@TempDir Path folder) {
        TlsFiles files = new TestAuthority(folder).files("localhost");
        try (TestServer old = TlsTestServer.start(files, false);
                FlomClient client = new FlomClient(ClientSettings.builder(
                                new ServerAddress.Tcp("localhost", old.address().getPort()))
                        .clientToken(ClientToken.of(files.caCertificate(), "0123456789abcdef0123456789abcdef"))
                        .reconnectTimeout(Duration.ZERO)
                        .build())) {
            assertThatThrownBy(() -> client.acquire(A)).hasMessageContainingAll("does not accept this client", REMEDY);
        }
    }

    private void assertJobIsRefused(Function<FlomMessage.LockRequest, String> name) throws IOException {
        try (RequestRewriter old = renaming(name);
                FlomClient client = clientOf(old)) {
            assertThatThrownBy(() -> client.runOnce(A, OncePer.period("day"), lock -> fail("the job has run")))
                    .isInstanceOfSatisfying(
                            FlomException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ReturnCode.PROTOCOL_LEVEL_MISMATCH))
                    .hasMessageContaining(REMEDY);
            assertThat(held()).isEmpty();
        }
    }

    private static FlomClient clientOf(RequestRewriter server) {
        return new FlomClient(ClientSettings.builder(server.address())
                .lease(Duration.ofSeconds(30))
                .build());
    }

    /** Returns a server that sees these names in the requests, and none of their options. */
    private RequestRewriter renaming(Function<FlomMessage.LockRequest, String> name) throws IOException {
        return new RequestRewriter(
                server.address(),
                request -> new FlomMessage.LockRequest(
                        request.peerId(),
                        name.apply(request),
                        request.mode(),
                        request.mayWait(),
                        request.quantity(),
                        request.mayCreate(),
                        request.lifespanMillis(),
                        request.tokenWanted(),
                        request.process(),
                        request.traceparent(),
                        request.lease(),
                        request.task(),
                        null));
    }
}
