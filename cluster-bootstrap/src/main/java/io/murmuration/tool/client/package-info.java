/** The client of the admin API. Internal. */
@NullMarked
package io.murmuration.tool.client;

import org.jspecify.annotations.NullMarked;
