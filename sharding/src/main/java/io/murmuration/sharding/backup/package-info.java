/** The format of a service's backup, which the command-line tool and the test kit read. */
@NullMarked
package io.murmuration.sharding.backup;

import org.jspecify.annotations.NullMarked;
