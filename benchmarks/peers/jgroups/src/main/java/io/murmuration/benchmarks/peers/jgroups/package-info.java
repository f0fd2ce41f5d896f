/** The benchmark adapter for jgroups-raft. */
@NullMarked
package io.murmuration.benchmarks.peers.jgroups;

import org.jspecify.annotations.NullMarked;
