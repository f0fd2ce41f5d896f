package io.murmuration.actor.replica;

import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.model.Codec;
import java.util.Set;

/**
 * The files of a replica with another snapshot store, whose table is in the heap and whose snapshots hold their rows.
 */
final class NoTableFiles implements TableFiles {
    @Override
    public Table create() {
        throw refusal();
    }

    @Override
    public Table copyOf(String checkpoint, boolean writable) {
        throw refusal();
    }

    @Override
    public File open(String file) {
        throw refusal();
    }

    private static Codec.CodecException refusal() {
        return new Codec.CodecException("Its entities are in a table on disk, which needs the embedded storage.", null);
    }

    @Override
    public void delete(String source) {}

    @Override
    public void retain(Set<String> sources) {}

    @Override
    public void close() {}
}
