/**
 * Locks for Spring applications: lock registry and leader election of Spring Integration, ShedLock, and an annotation
 * for methods.
 *
 * <p>The supported types are {@link Locked}, {@link LockedScope}, {@link FlomLockRegistry}, {@link FlomLockProvider},
 * {@link JobEnd}, {@link FlomClientProperties}, {@link FlomClientCustomizer} and {@link FlomConnectionDetails}. The
 * auto-configurations are internal.
 *
 * <p>The library {@code flomd-spring-boot-starter}, not the service, contains these classes.
 */
@NullMarked
package io.flomd.spring;

import org.jspecify.annotations.NullMarked;
