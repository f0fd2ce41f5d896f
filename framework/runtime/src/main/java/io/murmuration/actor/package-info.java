/**
 * The messages that actors exchange. They share a package because {@link io.murmuration.actor.Wire} belongs to several
 * sealed hierarchies. The actors are in the subpackages. {@link io.murmuration.actor.StoredForms} and the deprecated
 * classes keep their released names here, and no other class of the framework uses them.
 *
 * <p>Internal: these types may change in any build, except for those that were public in a release.
 */
@NullMarked
package io.murmuration.actor;

import org.jspecify.annotations.NullMarked;
