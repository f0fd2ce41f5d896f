/**
 * The API for starting groups, sending commands, reading state, changing members and inspecting status. Start with
 * {@link io.murmuration.Murmuration}.
 */
@NullMarked
package io.murmuration;

import org.jspecify.annotations.NullMarked;
