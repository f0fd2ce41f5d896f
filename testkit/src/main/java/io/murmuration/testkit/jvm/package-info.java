/**
 * Child JVMs for integration tests. They can be started, sent requests, paused, partitioned, killed and restarted, and
 * they exit whenever their parent does.
 */
@NullMarked
package io.murmuration.testkit.jvm;

import org.jspecify.annotations.NullMarked;
