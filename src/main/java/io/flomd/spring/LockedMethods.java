package io.flomd.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ClassFilter;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds and caches the {@link Locked} methods of the application. Thread-safe.
 *
 * <p>This class runs at every startup and avoids lambdas, because the first one in a JVM takes several milliseconds.
 */
final class LockedMethods implements ClassFilter {
    private static final String SPRING = "org.springframework.";
    private static final String SAMPLES = SPRING + "samples.";

    private final Map<MethodClassKey, Optional<LockedMethod>> known = new ConcurrentHashMap<>();
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();
    private final ConfigurableBeanFactory beans;

    LockedMethods(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    /** Skips Spring's own beans, because scanning their methods would slow the start of a small application. */
    @Override
    public boolean matches(Class<?> type) {
        String name = type.getName();
        return (!name.startsWith(SPRING) || name.startsWith(SAMPLES))
                && AnnotationUtils.isCandidateClass(type, Locked.class);
    }

    /**
     * Returns the parsed annotation of the method, or null if it has none.
     *
     * @throws IllegalArgumentException if the annotation is invalid
     */
    @Nullable
    LockedMethod find(Method method, Class<?> target) {
        MethodClassKey key = new MethodClassKey(method, target);
        Optional<LockedMethod> found = known.get(key);
        if (found == null) {
            found = Optional.ofNullable(read(AopUtils.getMostSpecificMethod(method, target)));
            known.put(key, found);
        }
        return found.orElse(null);
    }

    void check(Class<?> target) {
        if (checked.add(target)) {
            for (Method method : ReflectionUtils.getAllDeclaredMethods(ClassUtils.getUserClass(target))) {
                find(method, target);
            }
        }
    }

    List<LockedMethod> all() {
        return known.values().stream().flatMap(Optional::stream).toList();
    }

    private @Nullable LockedMethod read(Method method) {
        Locked locked = AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
        return locked == null ? null : new LockedMethod(method, locked, beans);
    }
}
