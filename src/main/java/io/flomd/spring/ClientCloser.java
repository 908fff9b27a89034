package io.flomd.spring;

import io.flomd.client.FlomClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Closes the application's clients after all other beans are destroyed, so that running jobs keep their locks until
 * they finish. This class implements {@link BeanFactoryPostProcessor} only because Spring destroys beans of that type
 * last.
 */
final class ClientCloser implements BeanFactoryPostProcessor, MergedBeanDefinitionPostProcessor, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCloser.class);

    private final List<FlomClient> clients = new CopyOnWriteArrayList<>();
    private volatile @Nullable RunningJobs jobs;

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {}

    /**
     * Removes the inferred destroy method of each client, so that Spring does not close the client before this bean
     * does.
     */
    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
        if (type == FlomClient.class) {
            definition.setDestroyMethodName("");
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof FlomClient client) {
            clients.add(client);
        } else if (bean instanceof RunningJobs running) {
            jobs = running;
        }
        return bean;
    }

    /** Closes every client, even if a loss listener of one of them throws. */
    @Override
    public void destroy() {
        RunningJobs running = jobs;
        if (running != null) {
            running.awaitLateJobs();
        }
        for (FlomClient client : clients) {
            try {
                client.close();
            } catch (RuntimeException e) {
                LOG.warn("A listener failed while its client was closing", e);
            }
        }
    }
}
