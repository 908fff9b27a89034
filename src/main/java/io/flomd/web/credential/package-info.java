/** Authentication over HTTP: bearer tokens, their roles, and what each role may do. */
@NullMarked
package io.flomd.web.credential;

import org.jspecify.annotations.NullMarked;
