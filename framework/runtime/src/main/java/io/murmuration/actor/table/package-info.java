/** Stores, snapshots and transfers tables of entities, without Pekko. Its methods may block on the disk. */
@NullMarked
package io.murmuration.actor.table;

import org.jspecify.annotations.NullMarked;
