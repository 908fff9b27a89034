/**
 * Access rules, which decide which clients may lock which resources, discover the server, or shut it down.
 *
 * <p>{@code AccessRuleReader} parses each rule of {@code flom.access.rules} into an {@code AccessRule}.
 * {@link io.flomd.access.AccessRules} evaluates them in order, and the first matching rule decides.
 * {@link io.flomd.access.AccessControl} splits a lock request into the actions that it implies, checks each one, and
 * reports denials. Start with {@code AccessControl}.
 */
@NullMarked
package io.flomd.access;

import org.jspecify.annotations.NullMarked;
