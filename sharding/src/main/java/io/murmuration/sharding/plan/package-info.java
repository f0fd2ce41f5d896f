/**
 * The rules that place replicas and leaders on nodes. They are pure functions, without clock, I/O or randomness. No
 * fold calls them, so they may change between releases.
 */
@NullMarked
package io.murmuration.sharding.plan;

import org.jspecify.annotations.NullMarked;
