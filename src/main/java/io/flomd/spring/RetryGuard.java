package io.flomd.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps a retry library from running a method again after a {@link LockLostAfterCommitException}. Each further attempt
 * fails with the same exception.
 *
 * <p>Retry advice runs each attempt on a clone of the invocation, and the clones share their user attributes. An
 * attribute therefore distinguishes another attempt from a new call, whichever library makes the attempt.
 *
 * @param attempt runs one attempt
 */
record RetryGuard(MethodInterceptor attempt) implements MethodInterceptor {
    static final String SPRING_RETRY_CONTEXTS = "org.springframework.retry.support.RetrySynchronizationManager";
    static final String SPRING_RETRY_CONTEXT = "org.springframework.retry.RetryContext";

    private static final String FAILURE = RetryGuard.class.getName();
    private static final List<String> ANNOTATIONS = List.of(
            "io.github.resilience4j.retry.annotation.Retry",
            "org.springframework.resilience.annotation.Retryable",
            "org.springframework.retry.annotation.Retryable");

    /** Whether the method or class has the annotation of a retry library. */
    static boolean isRetried(AnnotatedElement element) {
        return ANNOTATIONS.stream()
                .anyMatch(MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)::isPresent);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        if (!(call instanceof ProxyMethodInvocation shared)) {
            return attempt.invoke(call);
        }
        if (shared.getUserAttribute(FAILURE) instanceof Throwable earlier) {
            throw earlier;
        }
        try {
            return attempt.invoke(call);
        } catch (Throwable failure) {
            if (followsCommit(failure, Collections.newSetFromMap(new IdentityHashMap<>()))) {
                shared.setUserAttribute(FAILURE, failure);
                exhaustSpringRetry();
            }
            throw failure;
        }
    }

    private static boolean followsCommit(@Nullable Throwable failure, Set<Throwable> seen) {
        return failure != null
                && seen.add(failure)
                && (failure instanceof LockLostAfterCommitException
                        || followsCommit(failure.getCause(), seen)
                        || Arrays.stream(failure.getSuppressed()).anyMatch(other -> followsCommit(other, seen)));
    }

    /**
     * Ends the thread's spring-retry operations, including those of a {@code RetryTemplate}, which has no invocation.
     * The other libraries do not expose their running operations.
     */
    private static void exhaustSpringRetry() {
        if (!ClassUtils.isPresent(SPRING_RETRY_CONTEXTS, RetryGuard.class.getClassLoader())) {
            return;
        }
        Object context = call(SPRING_RETRY_CONTEXTS, "getContext", null);
        while (context != null) {
            call(SPRING_RETRY_CONTEXT, "setExhaustedOnly", context);
            context = call(SPRING_RETRY_CONTEXT, "getParent", context);
        }
    }

    private static @Nullable Object call(String type, String name, @Nullable Object target) {
        Method method =
                ClassUtils.getMethod(ClassUtils.resolveClassName(type, RetryGuard.class.getClassLoader()), name);
        return ReflectionUtils.invokeMethod(method, target);
    }
}
