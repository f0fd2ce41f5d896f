/** The agent on each node, which follows the placement map and reports to it. Internal. */
@NullMarked
package io.murmuration.sharding.node;

import org.jspecify.annotations.NullMarked;
