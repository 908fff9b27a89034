/** Tests of the release artifacts: their contents, their version, their publication and their reproducibility. */
@NullMarked
package io.flomd.release;

import org.jspecify.annotations.NullMarked;
