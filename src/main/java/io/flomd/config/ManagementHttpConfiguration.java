package io.flomd.config;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.reactor.netty.NettyServerCustomizer;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ReactorResourceFactory;

/**
 * Gives a separate management port the same protections as the main port. Spring applies the server customizers only to
 * the main port.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
class ManagementHttpConfiguration {
    @Bean
    WebServerFactoryCustomizer<NettyReactiveWebServerFactory> managementHttpConnections(
            ObjectProvider<NettyServerCustomizer> customizers, ReactorResourceFactory eventLoops) {
        return factory -> {
            factory.setResourceFactory(eventLoops);
            customizers.orderedStream().forEach(factory::addServerCustomizers);
        };
    }
}
