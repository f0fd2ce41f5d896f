/** Runs the bank under faults and checks each reply against an independent model. */
@NullMarked
package io.murmuration.examples.bank.demo;

import org.jspecify.annotations.NullMarked;
