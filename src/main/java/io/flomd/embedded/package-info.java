/**
 * An in-process lock server for tests of Spring applications. It ships as the library {@code flomd-spring-boot-test}.
 *
 * <p>{@link io.flomd.embedded.EmbeddedServerAutoConfiguration} starts an {@link io.flomd.embedded.EmbeddedServer} for
 * each application context and points the starter's client at it. It refuses to start outside a test, because every
 * instance of an application would then have its own locks. Start with the auto-configuration.
 */
@NullMarked
package io.flomd.embedded;

import org.jspecify.annotations.NullMarked;
