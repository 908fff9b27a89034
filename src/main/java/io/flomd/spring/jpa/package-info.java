/**
 * Compares the entities of a Hibernate session with the database, and refreshes them or reports a conflict.
 *
 * <p>Internal: types are public only for the starter, which uses them only if Hibernate is present. Start with
 * {@link StaleEntities}. This package does not depend on the rest of the starter.
 */
@NullMarked
package io.flomd.spring.jpa;

import org.jspecify.annotations.NullMarked;
