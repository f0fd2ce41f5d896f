/** The file operations that tests can replace. Internal. */
@NullMarked
package io.murmuration.persistence.disk;

import org.jspecify.annotations.NullMarked;
