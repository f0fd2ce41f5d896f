/** Reads a page of entities from all shards, and waits for it to change. */
@NullMarked
package io.murmuration.sharding.page;

import org.jspecify.annotations.NullMarked;
