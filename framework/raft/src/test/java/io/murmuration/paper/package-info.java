/** Sentences of the Raft paper, each with the test that checks it in this implementation. */
@NullMarked
package io.murmuration.paper;

import org.jspecify.annotations.NullMarked;
