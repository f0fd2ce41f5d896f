/** Routes requests to a group through this node's replica or a remote client. Internal. */
@NullMarked
package io.murmuration.sharding.routing;

import org.jspecify.annotations.NullMarked;
