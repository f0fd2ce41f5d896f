/** Tools for testing a state machine as plain Java, without a node. */
@NullMarked
package io.murmuration.testkit;

import org.jspecify.annotations.NullMarked;
