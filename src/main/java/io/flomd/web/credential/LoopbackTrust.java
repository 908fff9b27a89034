package io.flomd.web.credential;

import io.flomd.web.HostHeader;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Decides the roles of requests without a token. Programs on the local host may read and acquire locks, unless that is
 * disabled. A reverse proxy on this host also connects from loopback, so a request with any sign of a proxy is not
 * local. Thread-safe.
 */
public final class LoopbackTrust {
    private static final String FORWARDED_BY = "X-Forwarded-";

    /**
     * The source addresses that Linux uses by default for local connections. Other loopback addresses are not trusted,
     * because they appear only when a program binds to them deliberately. For example, an Istio sidecar forwards all
     * remote clients from 127.0.0.6.
     */
    private static final Set<InetAddress> LOCAL_SOURCES = Set.of(NetUtil.LOCALHOST4, NetUtil.LOCALHOST6);

    private final boolean isOn;
    private final String hostName;

    /**
     * @param hostName this host's name, which local programs may use to reach the service; empty if the host has no
     *     name
     */
    public LoopbackTrust(boolean isOn, String hostName) {
        this.isOn = isOn;
        this.hostName = firstLabel(hostName);
    }

    Caller caller(ServerWebExchange exchange) {
        ServerHttpRequest request = exchange.getRequest();
        // Detect whether Spring took the client's address from a forwarding header. Spring removes such a header, so
        // the only remaining sign is that the address is unresolved.
        boolean isFromHeader =
                request.getRemoteAddress() != null && request.getRemoteAddress().isUnresolved();
        InetAddress address = Caller.addressOf(exchange);
        if (!isOn || isFromHeader || !LOCAL_SOURCES.contains(address)) {
            return Caller.anonymous(exchange, Set.of());
        }
        String header = forwardingHeader(request.getHeaders());
        String sign = header == null ? signOfProxy(request) : "it has the header " + header;
        return sign == null
                ? Caller.anonymous(exchange, Set.of(Role.READER, Role.CLIENT))
                : Caller.behindProxy(exchange, sign);
    }

    /** Returns the name of a header that only proxies send, or null. */
    private static @Nullable String forwardingHeader(HttpHeaders headers) {
        for (String name : headers.headerNames()) {
            if (name.regionMatches(true, 0, FORWARDED_BY, 0, FORWARDED_BY.length())
                    || name.equalsIgnoreCase("Forwarded")
                    || name.equalsIgnoreCase("X-Real-IP")
                    || name.equalsIgnoreCase(HttpHeaders.VIA)) {
                return name;
            }
        }
        return null;
    }

    /** Returns a description of the evidence that a proxy sent the request, or null if there is none. */
    private @Nullable String signOfProxy(ServerHttpRequest request) {
        HttpServerRequest read = ServerHttpRequestDecorator.getNativeRequest(request);
        String given = request.getHeaders().getFirst(HttpHeaders.HOST);
        if (read.version().equals(HttpVersion.HTTP_1_0)) {
            return "it uses HTTP/1.0, as nginx does";
        } else if (given == null) {
            return null;
        }
        String host = HostHeader.withoutBrackets(HostHeader.withoutPort(given));
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        boolean isHere = address == null
                ? firstLabel(host).equalsIgnoreCase("localhost")
                        || firstLabel(host).equalsIgnoreCase(hostName)
                : address.isLoopbackAddress() || address.isAnyLocalAddress();
        return isHere ? null : "it is for the host " + host;
    }

    private static String firstLabel(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? name : name.substring(0, dot);
    }
}
