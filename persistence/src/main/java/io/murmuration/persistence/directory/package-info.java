/** A data directory: its layout, its lock and the identity of its node. Internal. */
@NullMarked
package io.murmuration.persistence.directory;

import org.jspecify.annotations.NullMarked;
