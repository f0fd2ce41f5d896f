/** A lock service with leases, fencing tokens, a fair blocking acquire and leader election. */
@NullMarked
package io.murmuration.examples.locks;

import org.jspecify.annotations.NullMarked;
