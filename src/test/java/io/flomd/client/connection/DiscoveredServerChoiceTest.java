package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.Discovery.Found;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Home;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.ScriptedResponder;
import io.flomd.wire.FlomMessage.DiscoverAnswer;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.TableIdentity;
import io.flomd.wire.TableIdentity.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of the servers that answer a query a client uses, and at which address. */
class DiscoveredServerChoiceTest {
    private static final String HERE = "127.0.0.1";
    /** An address of this host on which the servers of the test do not listen. */
    private static final String ELSEWHERE = "127.0.0.2";

    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 10);
    private static final TableIdentity OWN = new TableIdentity("own", Kind.SINGLE);
    private static final TableIdentity OTHER = new TableIdentity("other", Kind.SINGLE);

    private final TestServer server = new TestServer(LIMITS);
    private final int port = server.address().getPort();
    private final List<List<String>> script = Collections.synchronizedList(new ArrayList<>());
    private final ScriptedResponder responder = new ScriptedResponder(script);
    private final ClientSettings.Builder settings =
            ClientSettings.builder(new ServerAddress.Multicast(HERE, responder.port()));

    /** Holds the client back until all answers to its query have been sent. */
    private final ClientObserver patient = new ClientObserver() {
        @Override
        public void onDiscoveryWait(int attempt) {
            await().until(() -> responder.answeredQueries() > attempt);
        }
    };

    @AfterEach
    void stop() {
        responder.close();
        server.close();
    }

    private static String answer(String host, int port, @Nullable TableIdentity table, boolean isWildcard) {
        return new String(
                MessageWriter.encode(new DiscoverAnswer(host, port, table, isWildcard)), StandardCharsets.UTF_8);
    }

    private static TableIdentity named(String service, boolean welcomes) {
        return new TableIdentity("named", Kind.CLUSTER, service, welcomes);
    }

    private void answerAlways(String... answers) {
        script.addAll(Collections.nCopies(1_000, List.of(answers)));
    }

    private Home connect(@Nullable Home session) {
        return homeOf(new Connector(settings.build(), patient), session);
    }

    private static Home homeOf(Connector connector, @Nullable Home session) {
        Connection connection = connector.connect(new ConnectAttempt(Failover.Attempt.ANY.returningTo(session)));
        connection.close();
        return connection.home();
    }

    private static Home home(int port, TableIdentity table) {
        return new Home(new Found(HERE, port, null), table);
    }

    @Test
    void clientWithoutNameRefusesNamedServerAndGivesItsNameAsPlainText() {
        answerAlways(answer(HERE, port, named("staging\u202e", false), false));
        assertThatThrownBy(() -> connect(null))
                .isInstanceOfSatisfying(
                        FlomException.class, e -> assertThat(FailureKind.of(e)).isEqualTo(FailureKind.REFUSED))
                .hasMessageContainingAll(
                        HERE + ":" + port + " (service staging?)", "--service-name", "welcome-unnamed-clients");
    }

    @ParameterizedTest
    @CsvSource({", true", "LIVE, false", "live, true"})
    void clientUsesServerThatHasItsNameOrWelcomesIt(String name, boolean welcomes) {
        answerAlways(answer(HERE, port, named("live", welcomes), false));
        settings.serviceName(name);
        assertThat(connect(null)).isEqualTo(home(port, named("live", welcomes)));
    }

    @Test
    void welcomeDoesNotExtendToClientsOfOtherService() {
        answerAlways(answer(HERE, port, named("live", true), false));
        settings.serviceName("staging");
        assertThatThrownBy(() -> connect(null)).hasMessageContaining("no server answered");
    }

    @Test
    void clientWithoutNameUsesNodeThatIsNotNamedYet() {
        TableIdentity unnamed = new TableIdentity("named", Kind.CLUSTER);
        answerAlways(answer(ELSEWHERE, port, named("live", false), false), answer(HERE, port, unnamed, false));
        assertThat(connect(null)).isEqualTo(home(port, unnamed));
    }

    @Test
    void namedServerStillConflictsWithUnnamedOne() {
        answerAlways(answer(HERE, port, OWN, false), answer(ELSEWHERE, port, named("staging", false), false));
        assertThatThrownBy(() -> connect(null)).hasMessageContainingAll("different lock tables", "(service staging)");
    }

    @Test
    void sessionFindsItsTableAtNewAddressAmongOthers() {
        answerAlways(
                answer(ELSEWHERE, port, OTHER, true),
                answer(ELSEWHERE, port, null, false),
                answer(HERE, port, OWN, false));
        assertThat(connect(home(FreePorts.one(), OWN))).isEqualTo(home(port, OWN));
    }

    @ParameterizedTest
    @CsvSource({
        "SINGLE, other, true, true",
        "SINGLE, other, false, false",
        "SINGLE, , false, false",
        "CLUSTER, other, true, false",
        "CLUSTER, , false, false"
    })
    void sessionAsksOtherTableOnlyIfItHasReplacedSingleServer(
            Kind kind, String id, boolean isAtSameAddress, boolean asks) {
        answerAlways(answer(HERE, port, id == null ? null : new TableIdentity(id, kind), false));
        Home session = home(isAtSameAddress ? port : FreePorts.one(), new TableIdentity("own", kind));
        if (asks) {
            assertThat(connect(session)).isEqualTo(home(port, OTHER));
        } else {
            assertThatThrownBy(() -> connect(session)).hasMessageContaining("no server answered");
        }
    }

    @Test
    void sessionDoesNotFollowSourceOfOtherTableThatAnnouncesItsAddress() {
        answerAlways(answer(ELSEWHERE, port, OTHER, true));
        assertThatThrownBy(() -> connect(new Home(new Found(ELSEWHERE, port, null), OWN)))
                .isInstanceOf(ServerUnavailableException.class)
                .hasMessageNotContaining(HERE);
    }

    @Test
    void sessionDoesNotUseOtherTableThatItsClientRemembers() {
        Connector connector = new Connector(settings.build(), ClientObserver.NONE);
        connector.remember(home(port, OTHER), System.nanoTime());
        assertThatThrownBy(() -> homeOf(connector, home(FreePorts.one(), OWN)))
                .hasMessageContaining("no server answered");
    }

    @Test
    void leaseKeepsItsLockWhileOnlyOtherTableAnswers() throws Exception {
        try (TestServer neighbour = new TestServer(LIMITS);
                FlomClient client = new FlomClient(settings.lease(Duration.ofMinutes(10))
                        .discovery(new DiscoverySettings(1, Duration.ofSeconds(1), 1))
                        .closeTimeout(Duration.ofMillis(100))
                        .build())) {
            answerAlways(answer(HERE, port, OWN, false));
            HeldLock lock = client.acquire(LockRequest.of("r"));
            Collections.fill(script, List.of(answer(HERE, neighbour.address().getPort(), OTHER, false)));
            int before = responder.answeredQueries();

            server.close();

            await().until(() -> !lock.isHeld() || responder.answeredQueries() >= before + 3);
            assertThat(lock.isHeld()).isTrue();
            Collections.fill(script, List.of(answer(HERE, neighbour.address().getPort(), OWN, false)));
            await("the answer of a server that claims the table, but lacks the lease")
                    .until(() -> !lock.isHeld());
        }
    }

    @Test
    void clientNoticesThatRememberedServerWasReplacedWhileItWasIdle() {
        answerAlways(answer(HERE, port, OTHER, false));
        Connector connector = new Connector(settings.build(), ClientObserver.NONE);
        connector.remember(home(port, OWN), System.nanoTime() - Connector.IDENTIFIED_NANOS);
        // On a busy machine, the answer can miss the short check, which a later connection repeats.
        await().until(() -> homeOf(connector, null).equals(home(port, OTHER)));
    }

    @Test
    void clientKeepsRememberedServerThatAnswersNoQuery() {
        answerAlways(answer(ELSEWHERE, port, OTHER, false));
        Connector connector = new Connector(settings.build(), ClientObserver.NONE);
        connector.remember(home(port, OWN), System.nanoTime() - Connector.IDENTIFIED_NANOS);
        assertThat(homeOf(connector, null)).isEqualTo(home(port, OWN));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.2, 127.0.0.1", "no-such-host.invalid, 127.0.0.1", "localhost, localhost"})
    void clientUsesSourceOfAnswerOnlyIfAnnouncedAddressIsUnreachable(String announced, String used) {
        answerAlways(answer(announced, port, OWN, true));
        assertThat(connect(null)).isEqualTo(new Home(new Found(used, port, null), OWN));
    }

    @Test
    void clientAvoidsSourceAtWhichAnotherServerMayListen() {
        answerAlways(answer(ELSEWHERE, port, OTHER, false));
        assertThatThrownBy(() -> connect(null)).hasMessageContaining("no server at " + ELSEWHERE);
    }

    @Test
    void failureNamesAnnouncedAddressAndSource() {
        int closed = FreePorts.one();
        answerAlways(answer(ELSEWHERE, closed, OWN, true));
        assertThatThrownBy(() -> connect(null))
                .isInstanceOf(ServerUnavailableException.class)
                .hasMessageContainingAll(ELSEWHERE + ":" + closed, HERE + ":" + closed);
    }
}
