/** The management port: its server, its access rules and its routes. */
@NullMarked
package io.murmuration.bootstrap.management;

import org.jspecify.annotations.NullMarked;
