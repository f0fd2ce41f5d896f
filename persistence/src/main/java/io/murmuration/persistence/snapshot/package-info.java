/** Snapshot files. Internal. */
@NullMarked
package io.murmuration.persistence.snapshot;

import org.jspecify.annotations.NullMarked;
