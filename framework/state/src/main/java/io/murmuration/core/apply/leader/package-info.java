/** What only the leader does with the applied state: dry runs, firing timers and delivering effects. */
@NullMarked
package io.murmuration.core.apply.leader;

import org.jspecify.annotations.NullMarked;
