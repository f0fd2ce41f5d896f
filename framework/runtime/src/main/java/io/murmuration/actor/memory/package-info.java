/** The memory budget of a node: who holds how much of the heap, and who may take more. */
@NullMarked
package io.murmuration.actor.memory;

import org.jspecify.annotations.NullMarked;
