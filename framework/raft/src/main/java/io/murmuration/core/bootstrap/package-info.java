/**
 * Group bootstrap, and the detection of lost disks, duplicate groups and forks: pure rules.
 *
 * <p>Internal. A type of this package may change in any build unless an API signature, the docs or a
 * {@code reference.conf} names it.
 */
@NullMarked
package io.murmuration.core.bootstrap;

import org.jspecify.annotations.NullMarked;
