/** The rules that readiness and the admin API share for judging this node's replicas. Internal. */
@NullMarked
package io.murmuration.bootstrap.health;

import org.jspecify.annotations.NullMarked;
