package io.flomd.spring;

import io.flomd.resource.LockMode;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a method while its thread holds a lock. The lock is acquired before the method's transaction and released after
 * it. If the method runs in its caller's transaction, the lock is released when that one ends, so that the next holder
 * sees its changes. A transaction that has done work under a lost lock is rolled back.
 *
 * <p>Like {@code @Transactional}, this works only for calls from other beans. A call uses the locks that its thread
 * already holds, and never waits for them.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Reflective
public @interface Locked {
    /** Reaction to a lock that is not granted in time. */
    enum OnBusy {
        /** Throws a {@link io.flomd.client.LockNotAcquiredException}, which names the holder. */
        THROW,
        /**
         * Skips the method. Its caller gets null, or an empty {@link java.util.Optional} if that is the return type.
         */
        SKIP
    }

    /**
     * Reaction to the loss of the lock while the method runs. In both cases the caller gets a
     * {@link io.flomd.client.LockLostException} after the method has ended.
     */
    enum OnLost {
        /** Interrupts the thread. */
        INTERRUPT,
        /** Lets the method run to its end. */
        REPORT
    }

    /**
     * Name of the lock, for example {@code /orders/#{#id}}. Expressions in {@code #{…}} can use the method's
     * parameters, beans, and {@code #root} as in {@code @Cacheable}. The value of an expression is part of one path
     * level, even if it contains slashes. {@code ${…}} inserts properties.
     */
    String value();

    /**
     * Names of further locks, in the same form. The method runs when the thread holds all. Names that are equal count
     * once, as in a transfer between accounts {@code #{#from}} and {@code #{#to}}.
     */
    String[] and() default {};

    LockMode mode() default LockMode.EX;

    /** Name of the {@link io.flomd.client.FlomClient} bean; empty for the only or primary one. */
    String client() default "";

    /** Maximum wait, for example {@code 10s}. The default is 10 seconds, or no wait with {@link OnBusy#SKIP}. */
    String waitFor() default "";

    /** Maximum hold time, after which the lock ends even if the method still runs; empty for no limit. */
    String holdFor() default "";

    /**
     * Minimum time until another client gets the lock, even if the method ends earlier. This keeps a host with a late
     * clock from running a scheduled job again.
     */
    String keepFor() default "";

    /** Priority of a waiting call, 0 to 9; higher ones get the lock first. */
    int priority() default 0;

    /** Group of calls of which only the latest one waits: it ends the wait of the others. Empty for none. */
    @AliasFor("replacing")
    String group() default "";

    /**
     * Group of calls of which only the latest one waits.
     *
     * @deprecated replaced by {@link #group}
     */
    @Deprecated
    @AliasFor("group")
    String replacing() default "";

    /** Reason that others see while they wait for the lock; empty for none. */
    String reason() default "";

    OnBusy onBusy() default OnBusy.THROW;

    OnLost onLost() default OnLost.INTERRUPT;
}
