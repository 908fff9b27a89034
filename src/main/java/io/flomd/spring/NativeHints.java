package io.flomd.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;

/**
 * Registers the reflection hints that the starter needs in a GraalVM native image. {@link Locked} registers the
 * annotated methods itself, and the client library uses no reflection.
 */
final class NativeHints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        BindableRuntimeHintsRegistrar.forTypes(FlomClientProperties.class, PemSslBundleProperties.class)
                .registerHints(hints);
        hints.reflection()
                .registerType(LockedMethod.Call.class, MemberCategory.INVOKE_PUBLIC_METHODS)
                // Without this hint, a native image would consider spring-tx absent and release locks before the
                // commit.
                .registerTypeIfPresent(loader, LockedInterceptor.TRANSACTIONS)
                .registerTypeIfPresent(loader, RetryGuard.SPRING_RETRY_CONTEXTS, MemberCategory.INVOKE_PUBLIC_METHODS)
                .registerTypeIfPresent(loader, RetryGuard.SPRING_RETRY_CONTEXT, MemberCategory.INVOKE_PUBLIC_METHODS)
                .registerTypeIfPresent(loader, PersistenceContexts.JPA)
                .registerTypeIfPresent(loader, PersistenceContexts.SPRING_ORM)
                .registerTypeIfPresent(loader, PersistenceContexts.HIBERNATE);
    }
}
