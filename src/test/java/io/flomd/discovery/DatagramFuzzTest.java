package io.flomd.discovery;

import io.flomd.discovery.DiscoveryListener.Outcome;
import io.flomd.fuzz.FuzzHarness;
import io.flomd.testing.Transcript;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends arbitrary datagrams to the discovery handler. A valid query must get exactly one reply, addressed to its
 * sender. Any other datagram must count as malformed, and the socket must stay open.
 */
class DatagramFuzzTest extends FuzzHarness {
    private static final InetSocketAddress GROUP = new InetSocketAddress("239.255.0.1", 28_015);
    private static final InetSocketAddress CLIENT = new InetSocketAddress("192.0.2.77", 40_000);
    private static final InetSocketAddress SERVER = new InetSocketAddress("192.0.2.2", 28_015);

    private final DiscoveryResponder.Settings settings =
            TestResponder.settings().withUnicast("192.0.2.2").build();
    private final List<Outcome> outcomes = new ArrayList<>();
    /** A fake clock that advances by a second for each input, so that no rate limit is reached. */
    private final MockTicker ticker = Ticker.newMockTicker();

    private final EmbeddedChannel channel = new EmbeddedChannel(new QueryHandler(
            settings,
            () -> SERVER,
            TestResponder.withoutTable(),
            InetAddress::isLoopbackAddress,
            client -> true,
            new DiscoveryListener() {
                @Override
                public void datagram(Outcome outcome) {
                    outcomes.add(outcome);
                }

                @Override
                public void readLimitReached() {}
            },
            failure -> {
                throw new AssertionError(failure);
            },
            ticker));

    @Override
    protected void check(byte[] input) {
        ticker.advance(1, TimeUnit.SECONDS);
        outcomes.clear();
        ByteBuf content = Unpooled.wrappedBuffer(input);
        channel.writeInbound(new DatagramPacket(content, GROUP, CLIENT));
        boolean query = isQuery(input, settings.maxDatagramBytes());
        requireEqual(outcomes, List.of(query ? Outcome.ANSWERED : Outcome.MALFORMED));
        require(channel.isOpen(), "the socket stays open");
        DatagramPacket reply = channel.readOutbound();
        require((reply != null) == query, "a query is answered, and nothing else");
        if (reply != null) {
            requireEqual(reply.recipient(), CLIENT);
            reply.release();
        }
        require(channel.readOutbound() == null, "there is one answer");
        require(content.refCnt() == 0 || input.length == 0, "the datagram is let go");
    }

    private static boolean isQuery(byte[] input, int maxBytes) {
        try {
            return MessageReader.readDatagram(input, 0, input.length, maxBytes) instanceof FlomMessage.DiscoverRequest
                    && input.length <= maxBytes;
        } catch (MalformedMessageException e) {
            return false;
        }
    }

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        seeds.add(MessageWriter.encode(new FlomMessage.DiscoverRequest()));
        seeds.add(MessageWriter.encode(new FlomMessage.DiscoverAnswer("192.0.2.9", 28_015)));
        for (Transcript transcript : Transcript.all()) {
            if (transcript.name().startsWith("discover")) {
                for (Transcript.Event event : transcript.events()) {
                    seeds.add(event.text().getBytes(StandardCharsets.UTF_8));
                }
            }
        }
        return seeds;
    }
}
