/** What travels inside an ordinary command or query, under a reserved serializer id, and the replies to it. */
@NullMarked
package io.murmuration.core.model.request;

import org.jspecify.annotations.NullMarked;
