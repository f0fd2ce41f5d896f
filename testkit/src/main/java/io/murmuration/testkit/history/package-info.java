/**
 * Linearizability checkers for histories of client operations. They search for a valid order, or verify the order given
 * by the log indices in the answers.
 */
@NullMarked
package io.murmuration.testkit.history;

import org.jspecify.annotations.NullMarked;
