package io.flomd.spring;

import java.lang.reflect.Method;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.Ordered;

/** Finds {@link Locked} methods when their beans are created, so that an invalid annotation stops the start. */
final class LockedAdvisor extends StaticMethodMatcherPointcutAdvisor implements SmartInitializingSingleton {
    private static final long serialVersionUID = 1L;
    /**
     * The lock surrounds the transaction, which has the lowest precedence, so that the next holder sees committed
     * changes.
     */
    private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 100;

    final transient LockedMethods methods;
    private final transient ConfigurableBeanFactory beans;
    /** Null until a {@link Locked} method is found, because the interceptor loads the client's classes. */
    private transient volatile @Nullable LockedInterceptor interceptor;

    LockedAdvisor(ConfigurableBeanFactory beans) {
        this.methods = new LockedMethods(beans);
        this.beans = beans;
        setClassFilter(methods);
        setOrder(ORDER);
    }

    /**
     * @throws IllegalArgumentException if any method of the class has an invalid annotation. Checked here, because
     *     CGLIB would hide an exception that is thrown while it creates the proxy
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

    /** Creates the clients now, so that invalid settings stop the start instead of the first call. */
    @Override
    public void afterSingletonsInstantiated() {
        LockedInterceptor made = interceptor;
        if (made != null) {
            methods.all().forEach(made::client);
        }
    }
}
