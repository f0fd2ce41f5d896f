/**
 * Runs a state machine in real JVMs under faults, and checks what its clients saw. Start at
 * {@link io.murmuration.chaos.Chaos}.
 */
@NullMarked
package io.murmuration.chaos;

import org.jspecify.annotations.NullMarked;
