package io.murmuration.compatibility.release;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a test nightly with each {@link Release} but the newest, so that a release does not lengthen every CI run. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@MethodSource("io.murmuration.compatibility.release.Release#earlier")
@Tag("slow")
@interface OnEarlierReleases {}
