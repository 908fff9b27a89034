package io.flomd.docs;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Declares the fields and methods that Java snippets in the documentation may use. Each snippet is compiled inside a
 * subclass.
 */
abstract class Snippet {
    Logger log;
    FlomClient client;
    HeldLock lock;

    /** The work that a lock protects. */
    abstract void backUp(OptionalLong fencingToken);
}
