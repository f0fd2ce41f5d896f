/** Text that several messages and errors share. */
@NullMarked
package io.murmuration.core.model.text;

import org.jspecify.annotations.NullMarked;
