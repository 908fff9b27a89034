package io.flomd.spring;

import java.lang.reflect.Method;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.Ordered;

/**
 * Applies {@link LockedInterceptor} to {@link Locked} methods. Annotations are validated when their beans are created,
 * so an invalid one fails the startup.
 */
final class LockedAdvisor extends StaticMethodMatcherPointcutAdvisor implements SmartInitializingSingleton {
    private static final long serialVersionUID = 1L;
    /**
     * Runs before the transaction advisor, so that the lock surrounds the transaction and the next holder sees
     * committed changes. The advisor of spring-retry has the same order but is registered earlier, so each attempt
     * acquires the lock.
     */
    private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 1;

    final transient LockedMethods methods;
    private final transient ConfigurableBeanFactory beans;
    /**
     * Created only when a {@link Locked} method is found, because loading the client's classes slows down the startup.
     */
    private transient volatile @Nullable LockedInterceptor interceptor;

    LockedAdvisor(ConfigurableBeanFactory beans) {
        this.methods = new LockedMethods(beans);
        this.beans = beans;
        setClassFilter(methods);
        setOrder(ORDER);
    }

    /**
     * Returns whether the method is locked, and validates all annotations of its class. The validation is done in this
     * method, because CGLIB would hide an exception that is thrown while it creates the proxy.
     *
     * @throws IllegalArgumentException if any method of the class has an invalid annotation
     */
    @Override
    public boolean matches(Method method, Class<?> target) {
        boolean isLocked = methods.find(method, target) != null;
        if (isLocked) {
            methods.check(target);
        }
        return isLocked;
    }

    @Override
    public synchronized Advice getAdvice() {
        LockedInterceptor made = interceptor;
        if (made == null) {
            made = new LockedInterceptor(methods, beans);
            interceptor = made;
        }
        return made;
    }

    /** Creates the clients eagerly, so that invalid settings fail the startup instead of the first call. */
    @Override
    public void afterSingletonsInstantiated() {
        LockedInterceptor made = interceptor;
        if (made != null) {
            methods.all().forEach(made::client);
        }
    }
}
