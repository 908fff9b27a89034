/** The actions with which operators list and revoke locks. */
@NullMarked
package io.flomd.cli.admin;

import org.jspecify.annotations.NullMarked;
