package io.flomd.web.credential;

import io.flomd.access.AccessSubject;
import io.flomd.text.EscapedText;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.web.server.ServerWebExchange;

/**
 * Client that sent an HTTP request.
 *
 * @param name name for the log: the role of the token, or the subject that an identity provider names
 * @param token null if the request had no credential
 * @param signOfProxy why a request from loopback does not count as local, or null
 */
public record Caller(
        String name,
        String address,
        int port,
        Set<Role> roles,
        AccessSubject.@Nullable Token token,
        @Nullable String signOfProxy) {
    private static final String ATTRIBUTE = Caller.class.getName();

    /**
     * Returns the caller that {@link CredentialFilter} found, or one without roles if the request did not pass the
     * filter.
     */
    public static Caller of(ServerWebExchange exchange) {
        Caller known = exchange.getAttribute(ATTRIBUTE);
        return known == null ? anonymous(exchange, Set.of()) : known;
    }

    static Caller anonymous(ServerWebExchange exchange, Set<Role> roles) {
        return new Caller("nobody", addressOf(exchange).getHostAddress(), portOf(exchange), roles, null, null);
    }

    static Caller behindProxy(ServerWebExchange exchange, String sign) {
        return new Caller("nobody", addressOf(exchange).getHostAddress(), portOf(exchange), Set.of(), null, sign);
    }

    static Caller known(ServerWebExchange exchange, AccessSubject.Token token, Set<Role> roles) {
        return new Caller(token.name(), addressOf(exchange).getHostAddress(), portOf(exchange), roles, token, null);
    }

    /** Whether the request had a credential. */
    public boolean isKnown() {
        return token != null;
    }

    public boolean may(Role needed) {
        return needed.isIn(roles);
    }

    public Role role() {
        return Role.first(roles);
    }

    /**
     * Returns the operator's reason followed by the caller's name in parentheses. Events and messages to clients show
     * the reason in this form.
     */
    public String signedReason(String reason) {
        return EscapedText.of(reason) + " (" + EscapedText.of(name) + ")";
    }

    void storeIn(ServerWebExchange exchange) {
        exchange.getAttributes().put(ATTRIBUTE, this);
    }

    /** Returns address and port, with brackets around an IPv6 address. */
    public String peerAddress() {
        return (address.indexOf(':') < 0 ? address : "[" + address + "]") + ":" + port;
    }

    private static int portOf(ServerWebExchange exchange) {
        InetSocketAddress remote = exchange.getRequest().getRemoteAddress();
        return remote == null ? 0 : remote.getPort();
    }

    static InetAddress addressOf(ServerWebExchange exchange) {
        InetSocketAddress remote = exchange.getRequest().getRemoteAddress();
        if (remote == null) {
            return InetAddress.getLoopbackAddress();
        }
        return remote.isUnresolved() ? named(remote.getHostString()) : remote.getAddress();
    }

    /** Parses an address from a forwarding header, which may include a port. Returns 0.0.0.0 if the text is invalid. */
    private static InetAddress named(String text) {
        // Spring wraps any value that contains a colon in brackets, even an IPv4 address with a port.
        String host = text.replaceFirst("^\\[(.*)]$", "$1").replaceFirst("^([^:]*|\\[.*]):[0-9]+$", "$1");
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? new InetSocketAddress(0).getAddress() : address;
    }
}
