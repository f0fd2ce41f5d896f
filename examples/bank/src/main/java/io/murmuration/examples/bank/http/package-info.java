/** The bank's HTTP API: JSON requests and responses, RFC 9457 problems, and a stream of this node's status. */
@NullMarked
package io.murmuration.examples.bank.http;

import org.jspecify.annotations.NullMarked;
