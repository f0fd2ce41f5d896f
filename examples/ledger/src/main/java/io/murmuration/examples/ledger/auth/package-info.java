/** Verifies JSON Web Tokens, and issues them for trials and tests. */
@NullMarked
package io.murmuration.examples.ledger.auth;

import org.jspecify.annotations.NullMarked;
