package io.murmuration.testkit.sim.node;

import java.util.function.Predicate;

/**
 * A user-defined invariant that every state must satisfy.
 *
 * @param what its description
 * @param holds tests a state
 */
public record StateInvariant(String what, Predicate<Object> holds) {}
