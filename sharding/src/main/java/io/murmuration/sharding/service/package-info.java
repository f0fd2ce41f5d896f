/** Assembles a sharded service on one node, and routes callers' requests. Internal. */
@NullMarked
package io.murmuration.sharding.service;

import org.jspecify.annotations.NullMarked;
