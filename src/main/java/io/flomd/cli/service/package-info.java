/** Finds or starts a server, and connects to its lock port or its HTTP port. */
@NullMarked
package io.flomd.cli.service;

import org.jspecify.annotations.NullMarked;
