/**
 * The Spring Boot starter, which auto-configures a client and provides the {@link Locked} annotation, a lock registry
 * and leader election for Spring Integration, and a lock provider for ShedLock. These classes ship in
 * {@code flomd-spring-boot-starter}, not in the service.
 *
 * <p>Start with {@link Locked}, and configure the client with {@link FlomClientProperties}. The other supported types
 * are {@link LockedScope}, {@link FlomLockRegistry}, {@link FlomLockProvider}, {@link JobEnd},
 * {@link FlomClientCustomizer} and {@link FlomConnectionDetails}. The auto-configurations are internal.
 *
 * <p>For maintainers: each optional library has its own auto-configuration, and all features acquire their locks
 * through {@code ObservedClient}. {@code LockedInterceptor} explains how an annotated call runs, and
 * {@code ThreadLocks} has the rules for nested calls and transactions.
 */
@NullMarked
package io.flomd.spring;

import org.jspecify.annotations.NullMarked;
