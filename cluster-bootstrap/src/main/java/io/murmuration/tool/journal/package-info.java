/** The command that inspects a data directory. Internal. */
@NullMarked
package io.murmuration.tool.journal;

import org.jspecify.annotations.NullMarked;
