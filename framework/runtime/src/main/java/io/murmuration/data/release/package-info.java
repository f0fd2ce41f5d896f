/** Compares a release of an application with a backup, for the command-line tool and the test kit. */
@NullMarked
package io.murmuration.data.release;

import org.jspecify.annotations.NullMarked;
