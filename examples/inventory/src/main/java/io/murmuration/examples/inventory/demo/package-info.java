/** Runs the service under faults and checks the outcome. The service does not depend on this package. */
@NullMarked
package io.murmuration.examples.inventory.demo;

import org.jspecify.annotations.NullMarked;
