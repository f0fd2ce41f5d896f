/** Serves chosen commands and queries as JSON over HTTP. Start with {@link io.murmuration.http.HttpApi}. */
@NullMarked
package io.murmuration.http;

import org.jspecify.annotations.NullMarked;
