package io.raftkms.chaos.run;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks the few long tests that {@code .ci/run} has time for: those that guard the promises best.
 * {@code chaos-tests/suites/lifecycle} and {@code chaos-tests/suites/chaos} run all others with
 * {@code RAFTKMS_ALL=yes}, or when they are named. If such a test fails only because a machine is slow, repair the test
 * or remove this mark.
 */
@Tag("ci")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface InCi {}
