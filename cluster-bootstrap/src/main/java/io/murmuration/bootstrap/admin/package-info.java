/** The admin API on the management port, described in {@code docs/operations/admin-api.md}. */
@NullMarked
package io.murmuration.bootstrap.admin;

import org.jspecify.annotations.NullMarked;
