/** The consumers of a feed: cursors, streams and projections. They need only a client of the group. Internal. */
@NullMarked
package io.murmuration.actor.feed;

import org.jspecify.annotations.NullMarked;
