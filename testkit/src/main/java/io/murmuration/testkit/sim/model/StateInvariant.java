package io.murmuration.testkit.sim.model;

import java.util.function.Predicate;

/** A user-defined invariant that every state must satisfy. */
public record StateInvariant(String what, Predicate<Object> holds) {}
