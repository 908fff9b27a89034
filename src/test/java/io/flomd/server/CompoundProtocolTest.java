package io.flomd.server;

import static io.flomd.server.TestClient.base64;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.conformance.Rule;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import io.flomd.testing.MostlyWaits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the wire format of compound requests, downgrades, loss notifications and detached leases. */
@MostlyWaits
class CompoundProtocolTest {
    private static final String SECRET = "0123456789-abcdefghijk";

    private final TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 2));
    private final TestClient client = server.connect();
    private final TestClient other = server.connect();

    @AfterEach
    void stop() {
        client.close();
        other.close();
        server.close();
    }

    private static String part(String name, int mode) {
        return base64(name) + "," + mode + ",1,1,0,,";
    }

    private static String request(String name, String attributes) {
        return message("", "name=\"" + base64(name) + "\" wait=\"1\" " + attributes);
    }

    private static String compound(String parts, String more) {
        return request("++a", "priority=\"0\" parts=\"" + parts + "\" " + more);
    }

    private static String message(String session, String resource) {
        return "<msg level=\"3\" verb=\"1\" step=\"8\"><session " + session + "/><resource " + resource + "/></msg>";
    }

    private void revoke(String name) {
        LockView.Holder holder = server.engine
                .view(ViewQuery.ofName(ResourceName.of(name), 10))
                .view()
                .resources()
                .get(0)
                .holders()
                .get(0);
        server.engine.revoke(holder.session(), holder.name(), holder.request(), "urgent");
    }

    @Test
    void grantsSeveralLocksInOneAnswer() {
        other.lock("b");
        client.send(compound(part("x.y", 5) + " " + part("a", 5) + " " + part("b", 5), ""));
        assertThat(client.receive()).contains("step=\"16\"", "rc=\"1\"", "name=\"" + base64("b") + "\"");

        other.unlock("b");

        assertThat(client.receive())
                .contains("step=\"24\"", "rc=\"0\"")
                .containsPattern("locks=\"[0-9]+, [0-9]+, [0-9]+," + base64("x") + "\"");
        client.unlock("a");
        assertThat(client.lock("b")).contains("rc=\"0\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "YQ==,5,1,1,0,, YQ==,5,1,1,0,, | is named twice",
                "YQ==,6,1,1,0,, | lock mode 6 is not between 0 and 5",
                "YQ==,5,-1,1,0,, | quantity -1 is negative",
                "Pz8=,5,1,1,0,, | one of the resource names is invalid",
                "YQ==,5,1,1,0,YQ==, | element applies only to sets",
                "YQ==,5,1,1,0,,0 | neither a fencing token nor a lease secret"
            })
    void refusesInvalidLockRequestWithoutDisconnecting(String parts, String cause) {
        client.lock("first");

        assertThat(client.send(compound(parts, "")).receive()).contains("rc=\"-14\"", "state=\"bad-value\"", cause);

        assertThat(client.lock("a")).contains("rc=\"0\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "YQ==", "YQ==,five,1,1,0,,", "YQ==,5,4294967296,1,0,,"})
    void closesConnectionWhenListOfRequestedLocksIsMalformed(String parts) {
        assertThat(client.send(compound(parts, "")).isClosedByPeer()).isTrue();
    }

    @Test
    void notifiesClientAndKeepsRemainingLocksWhenOneLockIsRevoked() {
        client.send(compound(part("a", 5) + " " + part("b", 5), "")).receive();

        revoke("a");

        assertThat(client.receive())
                .contains("verb=\"3\" step=\"8\"", "state=\"revoked\" reason=\"urgent\" name=\"" + base64("a") + "\"");
        assertThat(other.send(TestClient.lockMessage("b", 5, false)).receive()).contains("rc=\"4\"");
    }

    @Test
    @Rule("LK-378")
    void sendsRevocationReasonOnlyToClientsThatUseProtocolExtensions() {
        client.send(request("a", "mode=\"5\" create=\"1\" token=\"1\"")).receive();
        other.lock("b");

        revoke("a");
        revoke("b");

        assertThat(client.receive()).contains("verb=\"3\" step=\"8\"", "reason=\"urgent\"");
        assertThat(client.isClosedByPeer()).isTrue();
        assertThat(other.isClosedByPeer()).isTrue();
    }

    @Test
    void refusesDowngradeUnlessClientHoldsLockInStrongerMode() {
        client.lock("a");
        other.lock("b");
        String toReader = compound(part("a", 3), "downgrade=\"1\"");

        assertThat(other.send(toReader).receive()).contains("state=\"not-covered\"", "does not hold the lock");
        assertThat(client.send(toReader).receive()).contains("rc=\"0\"");
        assertThat(client.send(compound(part("a", 5), "downgrade=\"1\"")).receive())
                .contains("is not weaker");
        assertThat(other.send(TestClient.lockMessage("a", 3, false)).receive()).contains("rc=\"0\"");
    }

    @Test
    @Rule("LK-379")
    void shortensLeaseOnlyWhenExplicitlyRequested() {
        String none = "name=\"" + base64("are-you-there") + "\"";
        String lease = "lease=\"" + SECRET + "\" ";
        client.send(message(lease + "ttl=\"3600000\"", none)).receive();
        client.send(request("a", "mode=\"5\" create=\"1\" request=\"1\"")).receive();

        assertThat(other.send(message(lease + "ttl=\"600000\"", none)).receive())
                .contains("left=\"3600000\"");
        assertThat(other.send(message(lease + "ttl=\"600000\" detached=\"1\"", none))
                        .receive())
                .contains("state=\"renewed\" left=\"600000\"");
        revoke("a");
        assertThat(other.receive()).contains("state=\"revoked\"");
        assertThat(other.send(message(lease + "detached=\"1\"", none)).receive())
                .contains("state=\"lost\"", "reason=\"urgent\"");
    }

    @Test
    @Rule("LK-382")
    void endsAttachedLeaseEarlyWhenItsConnectionClosesUnannounced() {
        String attach = "attach=\"1@127.0.0.1:" + client.localPort() + "\"";
        client.send(message(
                        "lease=\"" + SECRET + "\" ttl=\"3600000\"",
                        "name=\"" + base64("are-you-there") + "\" " + attach))
                .receive();
        assertThat(client.send(request("a", "mode=\"5\" create=\"1\" request=\"1\""))
                        .receive())
                .contains("rc=\"0\"");
        assertThat(other.lock("a")).contains("rc=\"1\"");

        client.close();

        assertThat(other.receive()).contains("rc=\"0\"");
    }
}
