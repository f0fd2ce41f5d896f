/**
 * The lifecycle of a group on one node: recovery, bootstrap, supervision, shutdown and deletion.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor.group;

import org.jspecify.annotations.NullMarked;
