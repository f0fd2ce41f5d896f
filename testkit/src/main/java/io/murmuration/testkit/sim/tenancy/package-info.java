/**
 * Runs that compare a quiet tenant's outcomes with and without tenants that exhaust a shared limit.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.testkit.sim.tenancy;

import org.jspecify.annotations.NullMarked;
