/**
 * Mutual TLS from PEM files. This package checks the files and passes them to Pekko and the JDK, which perform the
 * handshakes and validate the certificates.
 */
@NullMarked
package io.murmuration.bootstrap.tls;

import org.jspecify.annotations.NullMarked;
