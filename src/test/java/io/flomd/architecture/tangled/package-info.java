/** Sample code that breaks the architecture rules, in packages named like the real ones. */
@NullMarked
package io.flomd.architecture.tangled;

import org.jspecify.annotations.NullMarked;
