package io.flomd.spring;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses {@link Locked} on init and destroy methods. The advisor sees a bean only after its init methods have run. */
record LockedCallbacks(LockedMethods methods) implements MergedBeanDefinitionPostProcessor {
    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String bean) {
        if (methods.matches(type)) {
            methods.check(type);
        }
        check(type, definition.getInitMethodNames());
        check(type, definition.getDestroyMethodNames());
    }

    private static void check(Class<?> type, String @Nullable [] names) {
        for (String name : names == null ? new String[0] : names) {
            Method method = ReflectionUtils.findMethod(type, name);
            if (method != null && AnnotatedElementUtils.hasAnnotation(method, Locked.class)) {
                throw new IllegalArgumentException("@Locked on " + method + ": " + LockedMethod.CALLBACK_MESSAGE);
            }
        }
    }
}
