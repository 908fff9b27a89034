/**
 * Server discovery: answers UDP multicast queries with the address of the lock listener.
 *
 * <p>{@link io.flomd.discovery.DiscoveryResponder} opens the socket and polls the host's network interfaces, and
 * {@code GroupMembership} joins the multicast group on each of them. {@code QueryHandler} answers the queries. Because
 * UDP source addresses can be forged, both reads and replies are rate-limited. {@code GroupWatch} asks the group for
 * other lock tables, and {@link io.flomd.discovery.TableClaim} decides what follows. Start with
 * {@code DiscoveryResponder}.
 */
@NullMarked
package io.flomd.discovery;

import org.jspecify.annotations.NullMarked;
