/**
 * Resource names, resource types and lock modes, which the protocol, the lock table and the client share.
 *
 * <p>Start with {@link io.flomd.resource.ResourceName}. As in FLoM, the form of a name determines the
 * {@link io.flomd.resource.ResourceType}. {@code TextName}, {@code SemaphoreName} and {@code UserInputName} map
 * arbitrary text to valid names. These mappings must never change, because programs built with different releases must
 * agree on them.
 *
 * <p>This package needs no library at run time.
 */
@NullMarked
package io.flomd.resource;

import org.jspecify.annotations.NullMarked;
