/** Tests of the Election core: a table per rule, given-when-then tests of its effects, and seeded random runs. */
@NullMarked
package io.murmuration.core.election;

import org.jspecify.annotations.NullMarked;
