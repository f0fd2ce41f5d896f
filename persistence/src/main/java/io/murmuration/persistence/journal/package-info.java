/** The segments, index, writer and recovery of the journal. Internal. */
@NullMarked
package io.murmuration.persistence.journal;

import org.jspecify.annotations.NullMarked;
