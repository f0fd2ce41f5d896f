/** Exports, imports and reshards data: each reads items from one form, and writes them in another. */
@NullMarked
package io.murmuration.tool.data;

import org.jspecify.annotations.NullMarked;
