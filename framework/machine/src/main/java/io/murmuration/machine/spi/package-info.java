/** What a library that builds a state machine around another, such as sharding, needs. It uses only the JDK. */
@NullMarked
package io.murmuration.machine.spi;

import org.jspecify.annotations.NullMarked;
