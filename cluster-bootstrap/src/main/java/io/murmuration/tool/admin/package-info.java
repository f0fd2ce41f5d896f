/** The commands that inspect and administer running nodes. Internal. */
@NullMarked
package io.murmuration.tool.admin;

import org.jspecify.annotations.NullMarked;
