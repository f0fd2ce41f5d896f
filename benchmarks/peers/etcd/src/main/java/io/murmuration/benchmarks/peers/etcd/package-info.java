/** The benchmark adapter for etcd. */
@NullMarked
package io.murmuration.benchmarks.peers.etcd;

import org.jspecify.annotations.NullMarked;
