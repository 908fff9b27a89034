/**
 * Tests of the documentation, which run its commands, compile its Java snippets and follow its links.
 *
 * <p>An HTML comment above each code block, the {@code Marker}, says how the block is tested. {@code DocPage} parses a
 * page, {@code DocRules} checks its markers and links, and {@code LivePage} runs its commands against a real server.
 */
@NullMarked
package io.flomd.docs;

import org.jspecify.annotations.NullMarked;
