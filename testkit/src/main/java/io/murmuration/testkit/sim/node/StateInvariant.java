package io.murmuration.testkit.sim.node;

import java.util.function.Predicate;

/**
 * What a user says must be true of every state.
 *
 * @param what in words
 * @param holds whether it is
 */
public record StateInvariant(String what, Predicate<Object> holds) {}
