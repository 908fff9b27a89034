package io.flomd.config;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.reactor.netty.NettyServerCustomizer;
import org.springframework.boot.web.server.autoconfigure.ConditionalOnForwardedHeaderStrategy;
import org.springframework.boot.web.server.autoconfigure.ForwardedHeaderStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.server.adapter.ForwardedHeaderTransformer;

/**
 * Makes {@code server.forward-headers-strategy} accept both {@code Forwarded} and {@code X-Forwarded-*}, unless the
 * operator has chosen one of them. Spring Boot would ignore and remove {@code Forwarded}, so the remote clients of a
 * local proxy would be trusted as local programs.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "server.request.header.forwarded.naming", havingValue = "unset", matchIfMissing = true)
@SuppressWarnings({"removal", "deprecation"}) // the replacements read only one kind of header
class ForwardedHeadersConfiguration {
    @Bean
    @ConditionalOnForwardedHeaderStrategy(ForwardedHeaderStrategy.FRAMEWORK)
    ForwardedHeaderTransformer forwardedHeaderTransformer() {
        return new ForwardedHeaderTransformer();
    }

    @Bean
    @ConditionalOnForwardedHeaderStrategy(ForwardedHeaderStrategy.WEB_SERVER)
    NettyServerCustomizer forwardedHeaders() {
        return server -> server.forwarded(true);
    }
}
