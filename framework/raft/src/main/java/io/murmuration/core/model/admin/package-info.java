/** An operator's requests to a group, and their results. */
@NullMarked
package io.murmuration.core.model.admin;

import org.jspecify.annotations.NullMarked;
