package io.flomd.discovery;

import io.flomd.discovery.DiscoveryListener.Outcome;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.TableIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers discovery queries. It keeps no state except for its rate limits.
 *
 * <p>When datagrams arrive faster than the limit, the handler pauses reading. The kernel then drops the excess cheaply,
 * so a flood uses little CPU time.
 */
final class QueryHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Logger log = LoggerFactory.getLogger(QueryHandler.class);

    /**
     * The allowed burst is the per-second limit divided by this number. Bursts are allowed because many clients may
     * start at the same time.
     */
    private static final int BURSTS_PER_SECOND = 10;

    /**
     * The number of datagrams that are read between two pauses is at most the burst size divided by this number. This
     * bound matters only if the rate limit is low.
     */
    private static final int PAUSES_PER_BURST = 10;

    private final DiscoveryResponder.Settings settings;
    private final Supplier<@Nullable InetSocketAddress> lockListener;
    private final TableClaim claim;
    private final Predicate<InetAddress> isOwn;
    private final Predicate<InetAddress> mayAsk;
    private final DiscoveryListener listener;
    private final Consumer<Throwable> onFatalError;
    private final ReplyLimiter limiter;
    private final TokenBucket reads;

    /**
     * Number of datagrams to read between two pauses. Larger batches would delay lock clients, and smaller ones would
     * wake the thread too often.
     */
    private final int readsAtOnce;

    private final Ticker ticker;
    private final byte[] datagram;
    private @Nullable Future<?> resume;

    /** @param isOwn whether an address belongs to this host */
    QueryHandler(
            DiscoveryResponder.Settings settings,
            Supplier<@Nullable InetSocketAddress> lockListener,
            TableClaim claim,
            Predicate<InetAddress> isOwn,
            Predicate<InetAddress> mayAsk,
            DiscoveryListener listener,
            Consumer<Throwable> onFatalError,
            Ticker ticker) {
        this.settings = settings;
        this.lockListener = lockListener;
        this.claim = claim;
        this.isOwn = isOwn;
        this.mayAsk = mayAsk;
        this.listener = listener;
        this.onFatalError = onFatalError;
        this.ticker = ticker;
        long nowNanos = ticker.nanoTime();
        this.limiter = new ReplyLimiter(settings.repliesPerSecond(), settings.repliesPerSecondPerSource(), nowNanos);
        int burst = Math.max(1, settings.datagramsPerSecond() / BURSTS_PER_SECOND);
        this.reads = new TokenBucket(settings.datagramsPerSecond(), burst, nowNanos);
        this.readsAtOnce = Math.max(1, Math.min(burst / PAUSES_PER_BURST, DiscoverySocket.DATAGRAMS_PER_CALL));
        this.datagram = new byte[settings.maxDatagramBytes()];
    }

    /**
     * Sends a warm-up query to the responder's own socket. The first reply takes several hundred milliseconds because
     * classes have to be loaded. Without the warm-up, the first real client would time out.
     */
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.channel().localAddress() instanceof InetSocketAddress own) {
            String loopback = own.getAddress() instanceof Inet6Address ? "::1" : "127.0.0.1";
            byte[] query = MessageWriter.encode(new FlomMessage.DiscoverRequest());
            warmUp(ctx, query, new InetSocketAddress(loopback, own.getPort()));
            ctx.flush();
        }
        ctx.fireChannelActive();
    }

    private static void warmUp(ChannelHandlerContext ctx, byte[] message, InetSocketAddress ownAddress) {
        ctx.write(new DatagramPacket(Unpooled.wrappedBuffer(message), ownAddress))
                .addListener(sent -> {
                    if (!sent.isSuccess()) {
                        log.debug("the discovery socket cannot send to {}", ownAddress, sent.cause());
                    }
                });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
        long nowNanos = ticker.nanoTime();
        reads.spend(nowNanos);
        if (reads.nanosUntil(readsAtOnce, nowNanos) > 0) {
            ctx.channel().config().setAutoRead(false);
        }
        InetSocketAddress sender = packet.sender();
        FlomMessage.DiscoverRequest query = parse(packet.content());
        TableIdentity asker = query == null ? null : query.table();
        if (isWarmUp(ctx, sender)) {
            if (query != null) {
                warmUp(ctx, settings.answer(sender, claim.identity()), sender);
            }
        } else if (query == null) {
            listener.datagram(Outcome.MALFORMED);
        } else if (asker == null) {
            answer(ctx, sender, claim.isServing() ? lockListener.get() : null, listener, nowNanos);
        } else {
            // The meters are about clients, so the queries with which servers watch their group are not counted.
            answer(ctx, sender, claim.listenerFor(asker), outcome -> {}, nowNanos);
        }
    }

    private void answer(
            ChannelHandlerContext ctx,
            InetSocketAddress sender,
            @Nullable InetSocketAddress accepting,
            DiscoveryListener outcomes,
            long nowNanos) {
        if (accepting == null) {
            outcomes.datagram(Outcome.NOT_LISTENING);
        } else if (!canReach(accepting, sender.getAddress())) {
            outcomes.datagram(Outcome.UNREACHABLE);
        } else if (!mayAsk.test(sender.getAddress())) {
            outcomes.datagram(Outcome.REFUSED);
        } else if (!limiter.allows(sender.getAddress(), nowNanos)) {
            outcomes.datagram(Outcome.LIMITED);
        } else if (!ctx.channel().isWritable()) {
            outcomes.datagram(Outcome.SEND_FAILED);
        } else {
            ByteBuf answer = Unpooled.wrappedBuffer(settings.answer(accepting, claim.identity()));
            ctx.write(new DatagramPacket(answer, sender))
                    .addListener(sent -> outcomes.datagram(sent.isSuccess() ? Outcome.ANSWERED : Outcome.SEND_FAILED));
        }
    }

    private static boolean isWarmUp(ChannelHandlerContext ctx, InetSocketAddress sender) {
        return sender.getAddress().isLoopbackAddress()
                && ctx.channel().localAddress() instanceof InetSocketAddress own
                && own.getPort() == sender.getPort();
    }

    /**
     * Whether the sender of a query can connect to the lock listener. If the listener is bound to a loopback address,
     * other hosts can connect only if an advertised address is configured, which is assumed to forward to the listener.
     */
    private boolean canReach(InetSocketAddress accepting, InetAddress source) {
        return !accepting.getAddress().isLoopbackAddress()
                || !settings.advertisedAddress().isEmpty()
                || isOwn.test(source);
    }

    private FlomMessage.@Nullable DiscoverRequest parse(ByteBuf content) {
        int length = content.readableBytes();
        if (length > settings.maxDatagramBytes()) {
            return null; // the datagram was too long for the buffer
        }
        content.getBytes(content.readerIndex(), datagram, 0, length);
        try {
            FlomMessage message = MessageReader.readDatagram(datagram, 0, length, settings.maxDatagramBytes());
            return message instanceof FlomMessage.DiscoverRequest query ? query : null;
        } catch (MalformedMessageException e) {
            return null;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.flush();
        if (!ctx.channel().config().isAutoRead()) {
            listener.readLimitReached();
            resume = ctx.executor()
                    .schedule(
                            () -> ctx.channel().config().setAutoRead(true),
                            reads.nanosUntil(readsAtOnce, ticker.nanoTime()),
                            TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (resume != null) {
            resume.cancel(false);
        }
        ctx.fireChannelInactive();
    }

    /**
     * Keeps the socket open after any failure, so that no datagram can stop the responder. Network errors, such as an
     * undeliverable reply, are logged at debug level only.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("discovery socket: {}", DiscoverySocket.textOf(cause), cause);
        } else if (cause instanceof Error) {
            onFatalError.accept(cause);
        } else {
            log.error("failed to handle a discovery query", cause);
            listener.datagram(Outcome.FAILED);
        }
    }
}
