package io.flomd.web;

import io.flomd.text.EscapedText;
import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Protects the service from malicious web pages that send requests through the browser of an authorized user.
 *
 * <p>Rejects unknown values of {@code Host}. A page can point its own host name to this service (DNS rebinding) and
 * would then read the locks. IP addresses are always accepted, because they cannot be rebound.
 *
 * <p>Rejects cross-site requests without a token. In a browser on the service's own host, where no token is needed,
 * such requests could exhaust the limits for leases and streams. Following a link to the console is allowed. Another
 * site cannot add a token, because this service never grants CORS permission.
 *
 * <p>Adds security headers to each response: pages load their content from this service only, run no inline scripts,
 * and cannot be framed.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
public final class BrowserSecurityFilter implements WebFilter {
    private static final Logger LOG = LoggerFactory.getLogger(BrowserSecurityFilter.class);

    private static final Map<String, String> HEADERS = Map.ofEntries(
            Map.entry(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; connect-src 'self'; "
                            + "manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"),
            Map.entry("X-Content-Type-Options", "nosniff"),
            Map.entry("X-Frame-Options", "DENY"),
            Map.entry("Referrer-Policy", "no-referrer"),
            Map.entry("Cross-Origin-Opener-Policy", "same-origin"),
            Map.entry("Cross-Origin-Resource-Policy", "same-origin"));

    private static final int MAX_HOST_LENGTH = 260;

    private final Set<String> names = new TreeSet<>(Set.of("localhost"));
    private final Consumer<HttpEvent> listener;

    /** @param names accepted host names, in addition to {@code localhost} and IP addresses; case is ignored */
    public BrowserSecurityFilter(Collection<String> names, Consumer<HttpEvent> listener) {
        this.listener = listener;
        names.forEach(name -> this.names.add(name.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT)));
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpRequest request = exchange.getRequest();
        HEADERS.forEach(exchange.getResponse().getHeaders()::set);
        for (String host : request.getHeaders().getOrDefault(HttpHeaders.HOST, List.of())) {
            if (!isAllowedHost(host)) {
                listener.accept(HttpEvent.UNKNOWN_HOST);
                LOG.warn(
                        "refused an HTTP request for the unknown host name {} with status 421; if that is a name of this server, add it to flom.http.allowed-hosts",
                        host.substring(0, Math.min(host.length(), MAX_HOST_LENGTH)));
                return PlainTextError.write(
                        exchange.getResponse(),
                        HttpStatus.MISDIRECTED_REQUEST,
                        "Host = " + EscapedText.of(host) + ": unknown host name. This server accepts IP addresses, "
                                + String.join(", ", names) + " (flom.http.allowed-hosts)");
            }
        }
        if (isCrossSite(request.getMethod(), request.getHeaders())) {
            listener.accept(HttpEvent.CROSS_SITE);
            return ApiProblem.of(
                            ProblemType.CROSS_SITE,
                            "cross-site request refused; programs must omit Origin and Sec-Fetch-Site, or send a token")
                    .answer(exchange.getResponse());
        }
        return chain.filter(exchange);
    }

    private boolean isAllowedHost(String host) {
        String qualified = HostHeader.withoutPort(host);
        String name = qualified.endsWith(".") ? qualified.substring(0, qualified.length() - 1) : qualified;
        String address = HostHeader.withoutBrackets(name);
        boolean bracketed = !address.equals(name);
        return (bracketed ? NetUtil.isValidIpV6Address(address) : NetUtil.isValidIpV4Address(address))
                || names.contains(name.toLowerCase(Locale.ROOT));
    }

    private static boolean isCrossSite(HttpMethod method, HttpHeaders headers) {
        if (headers.containsHeader(HttpHeaders.AUTHORIZATION)) {
            return false;
        }
        return switch (String.valueOf(headers.getFirst("Sec-Fetch-Site"))) {
            // If the browser reports a same-origin request, trust it. Comparing Origin with Host is less reliable,
            // because a proxy may rewrite Host.
            case "same-origin" -> false;
            // Treat "same-site" like "cross-site", because browsers also send "same-site" for pages on other ports of
            // this host.
            case "same-site", "cross-site" ->
                !(method.equals(HttpMethod.GET) && "navigate".equals(headers.getFirst("Sec-Fetch-Mode")));
            default -> !isSameOrigin(headers.getOrigin(), headers.getFirst(HttpHeaders.HOST));
        };
    }

    private static boolean isSameOrigin(@Nullable String origin, @Nullable String host) {
        return origin == null || origin.replaceFirst("^https?://", "").equalsIgnoreCase(host);
    }
}
