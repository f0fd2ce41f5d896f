/**
 * Who founds a group, and who has lost its disk. Pure rules.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.founding;

import org.jspecify.annotations.NullMarked;
