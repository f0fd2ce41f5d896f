/** Loads stored values into DuckDB without the application's classes, and prints the results of queries. */
@NullMarked
package io.murmuration.tool.sql;

import org.jspecify.annotations.NullMarked;
