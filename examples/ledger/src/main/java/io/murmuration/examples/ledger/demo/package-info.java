/** Runs the ledger through a failover, and checks its books and the isolation of its tenants. */
@NullMarked
package io.murmuration.examples.ledger.demo;

import org.jspecify.annotations.NullMarked;
