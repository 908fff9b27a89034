package io.flomd.spring;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.core.env.Environment;

/**
 * Records the transactions in which a {@link Locked} method starts, after Spring has applied their propagation.
 *
 * <p>This advice runs inside Spring's transaction advice, because both have the lowest precedence and this advice is
 * registered later. If it ran outside, it would see a transaction that is about to be suspended, and the lock would be
 * held longer than necessary.
 */
final class LockedStartAdvisor extends StaticMethodMatcherPointcutAdvisor {
    private static final long serialVersionUID = 1L;

    private final transient LockedMethods methods;

    LockedStartAdvisor(LockedMethods methods, Environment environment) {
        super(new Start(methods, LockedTransactions.hasJpa() ? new PersistenceContexts(environment) : null));
        this.methods = methods;
        setClassFilter(methods);
        setOrder(LOWEST_PRECEDENCE);
    }

    @Override
    public boolean matches(Method method, Class<?> target) {
        return methods.find(method, target) != null;
    }

    private record Start(LockedMethods methods, @Nullable PersistenceContexts contexts) implements MethodInterceptor {
        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            ThreadLocks.Call call = ThreadLocks.innermostCall();
            if (call == null) {
                return invocation.proceed();
            }
            try {
                call.onMethodStart(TransactionWatch.active());
                if (contexts != null) {
                    contexts.refresh(call, choiceOf(invocation), invocation.getMethod(), invocation.getArguments());
                }
                return invocation.proceed();
            } finally {
                call.onMethodEnd();
            }
        }

        private @Nullable JpaRefresh choiceOf(MethodInvocation invocation) {
            Object target = invocation.getThis();
            LockedMethod locked = target == null ? null : methods.find(invocation.getMethod(), target.getClass());
            return locked == null ? null : locked.jpaRefresh;
        }
    }
}
