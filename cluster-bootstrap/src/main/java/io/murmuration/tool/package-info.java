/** The {@code murmuration} command-line tool, which inspects the journal of a stopped node without changing it. */
@NullMarked
package io.murmuration.tool;

import org.jspecify.annotations.NullMarked;
