/** Internal: gives the command-line tool the definition and settings of an application without starting it. */
@NullMarked
package io.murmuration.spring.offline;

import org.jspecify.annotations.NullMarked;
