package io.murmuration.bootstrap.management;

/**
 * The holder of a valid credential.
 *
 * @param name what the log calls it; never a secret
 * @param admin whether it may do more than read
 */
record Caller(String name, boolean admin) {}
