/** The output, errors and exit codes of all commands. Internal. */
@NullMarked
package io.murmuration.tool.cli;

import org.jspecify.annotations.NullMarked;
