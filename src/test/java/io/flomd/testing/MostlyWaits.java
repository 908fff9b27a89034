package io.flomd.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Marks a class whose tests mostly wait and share no state, so that they can run concurrently. These tests must not let
 * any thread die from an uncaught exception, because Awaitility would then fail every test that is waiting at that
 * moment.
 */
@Execution(ExecutionMode.CONCURRENT)
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MostlyWaits {}
