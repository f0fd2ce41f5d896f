/** Runs a node in a Spring Boot application, with a replica or service for each bean that defines a group. */
@NullMarked
package io.murmuration.spring;

import org.jspecify.annotations.NullMarked;
