package io.flomd.embedded;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes the embedded server after the application's clients, so that they can release their locks as they would with a
 * real server. This class is a bean factory post-processor only because Spring destroys those last.
 */
final class ServerCloser implements BeanFactoryPostProcessor, BeanNameAware, DisposableBean {
    /** The starter's bean that closes the clients. */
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

    @Override
    public void destroy() {
        EmbeddedServer started = server;
        if (started != null) {
            started.close();
        }
    }
}
