package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.ReflectionHintsPredicates;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.transaction.support.TransactionSynchronization;

/** Checks the reflection hints for native images. SampleProjectsIT also runs AOT processing on an application. */
class NativeHintsTest {
    private static final ReflectionHintsPredicates REFLECTION = RuntimeHintsPredicates.reflection();

    private final RuntimeHints hints = new RuntimeHints();

    @Test
    void registersReflectionHintsForPropertiesAndLockNameExpressions() {
        new NativeHints().registerHints(hints, getClass().getClassLoader());
        for (Class<?> bound : new Class<?>[] {
            FlomClientProperties.class, FlomClientProperties.Leader.class, FlomClientProperties.Shedlock.class
        }) {
            assertThat(REFLECTION.onConstructorInvocation(
                            BindConstructorProvider.DEFAULT.getBindConstructor(bound, true)))
                    .accepts(hints);
        }
        assertThat(REFLECTION.onMethodInvocation(PemSslBundleProperties.class, "getTruststore"))
                .accepts(hints);
        assertThat(REFLECTION.onMethodInvocation(LockedMethod.Call.class, "methodName"))
                .accepts(hints);
    }

    @Test
    void registersReflectionHintForTransactionSynchronization() {
        new NativeHints().registerHints(hints, getClass().getClassLoader());
        assertThat(REFLECTION.onType(TransactionSynchronization.class)).accepts(hints);
    }

    /** An interface for which Spring creates a JDK proxy. */
    interface Orders {
        @Locked("/orders")
        void change();
    }

    /** A class whose method inherits the annotation from its interface. */
    static class StoredOrders implements Orders {
        @Override
        public void change() {}
    }

    @Test
    void registersReflectionHintsForLockedMethods() {
        new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, StoredOrders.class);
        assertThat(REFLECTION.onMethodInvocation(Orders.class, "change")).accepts(hints);
        assertThat(REFLECTION.onMethodInvocation(StoredOrders.class, "change")).accepts(hints);
    }
}
