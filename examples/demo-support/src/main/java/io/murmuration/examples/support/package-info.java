/** Starts the demos' nodes, paces their retries and prints their progress. Each demo has its own load and model. */
@NullMarked
package io.murmuration.examples.support;

import org.jspecify.annotations.NullMarked;
