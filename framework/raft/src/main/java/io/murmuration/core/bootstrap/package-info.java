/**
 * Group bootstrap, and the detection of lost disks, duplicate groups and forks: pure rules.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.core.bootstrap;

import org.jspecify.annotations.NullMarked;
