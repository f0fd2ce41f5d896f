/**
 * The embedded journal and snapshot store: Pekko Persistence plugins over append-only segment files.
 *
 * <p>Writes are acknowledged only after fsync. Recovery truncates only a torn tail, and reports any other corruption
 * with its file and offset. The journal's first I/O error is final for the process.
 */
@NullMarked
package io.murmuration.persistence;

import org.jspecify.annotations.NullMarked;
