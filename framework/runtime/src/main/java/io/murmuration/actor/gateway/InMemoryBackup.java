package io.murmuration.actor.gateway;

import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import io.murmuration.core.model.Blocks;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A {@link Backup} that streams the blocks of a loaded snapshot without copying them. */
record InMemoryBackup(BackupInfo info, Blocks file) implements Backup {
    @Override
    public Source<ByteString, NotUsed> source() {
        return Source.from(file.arrays()).map(ByteString::fromArrayUnsafe);
    }
}
