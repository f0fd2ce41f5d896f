/** A name that a release exposed. The tests whose pinned hashes cover their class names keep this package too. */
@NullMarked
package io.murmuration.actor.codec;

import org.jspecify.annotations.NullMarked;
