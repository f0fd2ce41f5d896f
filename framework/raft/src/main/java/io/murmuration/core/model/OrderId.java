package io.murmuration.core.model;

import java.util.UUID;

/**
 * Identifies an admin request across retries.
 *
 * @param life the id of the Gateway instance that accepted the request
 * @param number that Gateway's number for it
 */
public record OrderId(UUID life, long number) {}
