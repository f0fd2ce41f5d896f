/** The archive of a continuous backup: its files, the copying of the log, and the restore to a time. */
@NullMarked
package io.murmuration.data.archive;

import org.jspecify.annotations.NullMarked;
