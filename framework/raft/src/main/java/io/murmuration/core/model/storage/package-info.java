/** Rules for the stored records: which may be deleted, and those of a recovered group. */
@NullMarked
package io.murmuration.core.model.storage;

import org.jspecify.annotations.NullMarked;
