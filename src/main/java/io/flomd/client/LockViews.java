package io.flomd.client;

import java.util.concurrent.locks.Lock;

/**
 * Makes the compiler generate bridge methods in {@link FlomClient} that return a plain {@link Lock}. Programs that were
 * compiled against earlier releases call the methods with that return type.
 */
interface LockViews {
    Lock lock(LockRequest request);

    Lock lock(String name);
}
