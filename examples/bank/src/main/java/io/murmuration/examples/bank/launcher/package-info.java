/** The web server of {@code bank up}. It runs outside the nodes, so that the page survives any fault of a node. */
@NullMarked
package io.murmuration.examples.bank.launcher;

import org.jspecify.annotations.NullMarked;
