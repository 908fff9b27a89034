package io.flomd.embedded;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the embedded server after the application's clients have been closed, so that the clients can release their
 * locks the way they would with a real server. This class is a bean factory post-processor only because Spring destroys
 * such beans last.
 */
final class ServerCloser implements BeanFactoryPostProcessor, BeanNameAware, DisposableBean {
    /** Name of the Spring Boot starter's bean that closes the application's lock clients. */
    private static final String CLIENT_CLOSER = "flomClientCloser";

    private String name = "";
    private volatile @Nullable EmbeddedServer server;

    @Override
    public void setBeanName(String name) {
        this.name = name;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        factory.registerDependentBean(name, CLIENT_CLOSER);
    }

    EmbeddedServer closeLast(EmbeddedServer started) {
        server = started;
        return started;
    }

    /** Returns null if the server has not started. */
    @Nullable
    EmbeddedServer server() {
        return server;
    }

    @Override
    public void destroy() {
        EmbeddedServer started = server;
        if (started != null) {
            started.close();
        }
    }
}
