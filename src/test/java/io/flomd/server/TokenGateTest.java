package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.access.AccessSubject;
import io.flomd.conformance.Rule;
import io.flomd.server.protocol.ClientIdentity;
import io.flomd.tls.PeerNames;
import io.flomd.wire.TokenLines;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenGateTest {
    private final CompletableFuture<AccessSubject.Token> verdict = new CompletableFuture<>();
    private final List<String> verified = new ArrayList<>();
    private final List<ClientIdentity> admitted = new ArrayList<>();
    private final List<String> rejections = new ArrayList<>();
    private final ServerSettings.Tokens tokens = new ServerSettings.Tokens(
            (token, address) -> {
                verified.add(token);
                return verdict;
            },
            true);
    private final EmbeddedChannel channel = new EmbeddedChannel(new TokenGate(tokens, admitted::add, rejections::add)) {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711);
        }
    };

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    @Rule("LK-383")
    void admitsClientOnlyAfterItsTokenIsVerified() {
        send("TOK");
        send("EN secret\n");
        assertThat(verified).containsExactly("secret");
        assertThat(admitted).isEmpty();
        verdict.complete(() -> "shop");
        channel.runPendingTasks();
        assertThat(admitted)
                .containsExactly(new ClientIdentity(new PeerNames("shop", List.of()), false, verdict.join()));
    }

    @Test
    void rejectsWrongToken() {
        verdict.completeExceptionally(new IllegalArgumentException("unknown token"));
        send("TOKEN wrong\n");
        assertThat(rejections).containsExactly("unknown token");
        assertThat(admitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"<msg/>", "TOKEN secret\n<msg/>", "TICKET secret\n", "T\n"})
    void passesNoRequestOnBeforeAuthentication(String input) {
        send(input);
        assertThat(rejections).hasSize(1);
        assertThat(verified).isEmpty();
        assertThat(channel.inboundMessages()).isEmpty();
    }

    @Test
    void limitsLengthOfLine() {
        send("T".repeat(TokenLines.MAX_BYTES));
        assertThat(rejections).isEmpty();
        send("T");
        assertThat(rejections).singleElement().asString().contains("at most 8192 bytes");
    }

    private void send(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }
}
