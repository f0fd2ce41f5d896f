/** A double-entry ledger for many tenants. */
@NullMarked
package io.murmuration.examples.ledger;

import org.jspecify.annotations.NullMarked;
