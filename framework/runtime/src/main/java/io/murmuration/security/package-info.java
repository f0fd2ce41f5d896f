/**
 * The PEM files and tokens of the management port and the HTTP API.
 *
 * <p>Internal: these types may change in any build.
 */
@NullMarked
package io.murmuration.security;

import org.jspecify.annotations.NullMarked;
