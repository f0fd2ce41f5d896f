/** What Murmuration's own modules need of a state machine. This is not API, and may change in any release. */
@NullMarked
package io.murmuration.machine.internal;

import org.jspecify.annotations.NullMarked;
