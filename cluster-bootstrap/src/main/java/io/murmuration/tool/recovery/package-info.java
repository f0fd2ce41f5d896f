/** The offline commands that restore a backup or recover from a lost majority. Internal. */
@NullMarked
package io.murmuration.tool.recovery;

import org.jspecify.annotations.NullMarked;
