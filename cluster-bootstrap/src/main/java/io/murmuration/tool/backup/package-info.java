/** The commands that take and check backups. Internal. */
@NullMarked
package io.murmuration.tool.backup;

import org.jspecify.annotations.NullMarked;
