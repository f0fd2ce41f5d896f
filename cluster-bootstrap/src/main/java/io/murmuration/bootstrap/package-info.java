/**
 * Runs a node as a process: configuration from files, environment and command line, startup, health checks and graceful
 * shutdown.
 */
@NullMarked
package io.murmuration.bootstrap;

import org.jspecify.annotations.NullMarked;
