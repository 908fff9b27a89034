/**
 * Java client: locks of a FLoM server (flomd or the original daemon) for programs and for the {@code flom} command.
 *
 * <p>Start with {@link io.flomd.client.FlomClient}. Needs only the JDK at run time.
 *
 * <p>All public types of this package are supported, unless their description says "Internal". So are the values that
 * they name: {@link io.flomd.resource.LockMode}, {@link io.flomd.resource.ResourceName},
 * {@link io.flomd.resource.ResourceType}, {@link io.flomd.wire.ReturnCode} and {@link io.flomd.tls.TlsFiles}. All other
 * types of the library are internal.
 */
@NullMarked
package io.flomd.client;

import org.jspecify.annotations.NullMarked;
