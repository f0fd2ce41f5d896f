/** What a library that places groups on nodes, such as sharding, needs beyond the API for applications. */
@NullMarked
package io.murmuration.spi;

import org.jspecify.annotations.NullMarked;
