/** The admin API's responses, as records that the nodes write and the command-line tool reads. Internal. */
@NullMarked
package io.murmuration.bootstrap.admin.json;

import org.jspecify.annotations.NullMarked;
