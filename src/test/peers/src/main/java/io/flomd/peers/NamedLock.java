package io.flomd.peers;

import java.util.concurrent.locks.Lock;

/** A named lock that is used by one thread. */
record NamedLock(Call lock, Call unlock) {
    /** A call to a lock library. */
    interface Call {
        void run() throws Exception;
    }

    /** A library's client, which provides locks by name. */
    interface Source {
        NamedLock named(String name) throws Exception;
    }

    static NamedLock of(Lock lock) {
        return new NamedLock(lock::lock, lock::unlock);
    }
}
