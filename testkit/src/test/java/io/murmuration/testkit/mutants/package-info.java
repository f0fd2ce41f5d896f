/**
 * Mutation tests, which plant one bug at a time and check that the simulator or a unit test catches it.
 *
 * @see io.murmuration.testkit.mutants.MutantsIT
 */
@NullMarked
package io.murmuration.testkit.mutants;

import org.jspecify.annotations.NullMarked;
