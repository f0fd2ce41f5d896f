/** Reads values as other programs write them. Internal. */
@NullMarked
package io.murmuration.codec.json;

import org.jspecify.annotations.NullMarked;
