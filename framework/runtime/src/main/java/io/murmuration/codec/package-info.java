/**
 * The codec of one group: which types it accepts, which serializer encodes each, and the checks made at startup.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.codec;

import org.jspecify.annotations.NullMarked;
