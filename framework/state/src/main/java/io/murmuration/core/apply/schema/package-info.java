/** Compares a release with the stored schema, and keeps the indices in step with both. Internal. */
@NullMarked
package io.murmuration.core.apply.schema;

import org.jspecify.annotations.NullMarked;
