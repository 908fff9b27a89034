package io.flomd.spring;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Adds a {@link RetryGuard} to each method with a retry annotation, because it may call a {@link Locked} method. It
 * creates no proxy, since a bean without one is not retried.
 */
final class RetriedCallers implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            RetriedMethods advisor = new RetriedMethods();
            if (AopUtils.canApply(advisor.getPointcut(), AopUtils.getTargetClass(bean))) {
                proxy.addAdvisor(advisor);
            }
        }
        return bean;
    }

    private static final class RetriedMethods extends StaticMethodMatcherPointcutAdvisor {
        private static final long serialVersionUID = 1L;

        RetriedMethods() {
            super(new RetryGuard(MethodInvocation::proceed));
        }

        @Override
        public boolean matches(Method method, Class<?> target) {
            return RetryGuard.isRetried(target) || RetryGuard.isRetried(AopUtils.getMostSpecificMethod(method, target));
        }
    }
}
