/**
 * The placement map: a state machine that records what the nodes report and drives the moves. Internal. The names of
 * its records and their components are stored in logs and snapshots, and its folds are replayed by later releases.
 */
@NullMarked
package io.murmuration.sharding.placement;

import org.jspecify.annotations.NullMarked;
