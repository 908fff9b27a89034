/**
 * Extensions of JUnit that apply to every test. They are registered in {@code src/test/resources/META-INF/services}.
 */
@NullMarked
package io.flomd.junit;

import org.jspecify.annotations.NullMarked;
