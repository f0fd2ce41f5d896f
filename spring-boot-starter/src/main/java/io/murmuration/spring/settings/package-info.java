/** Translates between Spring's properties and the keys of {@code reference.conf}. Internal. */
@NullMarked
package io.murmuration.spring.settings;

import org.jspecify.annotations.NullMarked;
