/**
 * The API for defining a state machine: commands, queries and folds. It does not depend on Raft or Pekko, so folds can
 * be tested in isolation.
 */
@NullMarked
package io.murmuration.machine;

import org.jspecify.annotations.NullMarked;
