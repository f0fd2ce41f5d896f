/** The budgets of a node's disk: its reserve of free space, and the size of its logs. */
@NullMarked
package io.murmuration.actor.disk;

import org.jspecify.annotations.NullMarked;
