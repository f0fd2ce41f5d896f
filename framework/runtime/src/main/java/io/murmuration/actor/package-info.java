/**
 * The messages that actors exchange. They share a package because {@link io.murmuration.actor.Wire} belongs to several
 * sealed hierarchies. The actors are in the subpackages. {@link io.murmuration.actor.StoredForms} decodes stored data
 * for tools.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.actor;

import org.jspecify.annotations.NullMarked;
