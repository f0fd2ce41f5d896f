/**
 * Keeps tables of entities in RocksDB. It has no API: put this module on the class path, and set
 * {@code murmuration.entities.storage = disk}.
 */
@NullMarked
package io.murmuration.rocksdb;

import org.jspecify.annotations.NullMarked;
