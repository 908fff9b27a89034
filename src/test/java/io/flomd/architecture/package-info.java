/** Rules for the structure of the code, and sample code that breaks each of them. */
@NullMarked
package io.flomd.architecture;

import org.jspecify.annotations.NullMarked;
