/** Flow control: how much may be in flight on a link, and how long a request may wait in a queue. */
@NullMarked
package io.murmuration.core.model.flow;

import org.jspecify.annotations.NullMarked;
