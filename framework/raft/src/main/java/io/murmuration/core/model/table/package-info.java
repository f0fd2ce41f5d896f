/** The rows of a table of entities, and the format in which snapshots hold them. */
@NullMarked
package io.murmuration.core.model.table;

import org.jspecify.annotations.NullMarked;
