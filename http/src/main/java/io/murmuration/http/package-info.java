/**
 * Serves chosen commands and queries as JSON over HTTP. Start with {@link io.murmuration.http.HttpApi}.
 *
 * @since 0.3.0
 */
@NullMarked
package io.murmuration.http;

import org.jspecify.annotations.NullMarked;
