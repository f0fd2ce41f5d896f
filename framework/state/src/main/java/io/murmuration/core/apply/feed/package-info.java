/** A replica's published events, and the records of their projections, as rows of its table. Internal. */
@NullMarked
package io.murmuration.core.apply.feed;

import org.jspecify.annotations.NullMarked;
