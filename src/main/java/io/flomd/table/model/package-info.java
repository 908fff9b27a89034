/** The immutable commands, effects and views of the lock table. They do not depend on its rules. */
@NullMarked
package io.flomd.table.model;

import org.jspecify.annotations.NullMarked;
