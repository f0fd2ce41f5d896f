package io.murmuration.testkit.jvm;

import org.jspecify.annotations.Nullable;

/**
 * One direction of a relayed connection.
 *
 * @param from the sender's id
 * @param to the receiver's id
 * @param port the port to which the connection was opened
 */
record RelayRoute(int from, int to, int port) {
    RelayRoute reverse() {
        return new RelayRoute(to, from, port);
    }

    boolean isBlocked(NetworkRules rules) {
        return !rules.isExempt(port) && rules.isBlocked(from, to);
    }

    long delayNanos(NetworkRules rules) {
        return rules.isExempt(port) ? 0 : rules.delayNanos(from, to);
    }

    @Nullable
    Bandwidth bandwidth(NetworkRules rules) {
        return rules.isExempt(port) ? null : rules.bandwidth(from, to);
    }
}
