/** Tests a Spring Boot application on a single temporary node. */
@NullMarked
package io.murmuration.spring.test;

import org.jspecify.annotations.NullMarked;
