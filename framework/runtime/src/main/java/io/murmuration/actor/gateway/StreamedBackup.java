package io.murmuration.actor.gateway;

import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import io.murmuration.DeclinedException;
import io.murmuration.actor.table.TableExport;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.table.TableFailed;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A {@link Backup} that reads its entities from the disk as it is consumed, on Pekko's pool for blocking calls. */
record StreamedBackup(BackupInfo info, Blocks header, TableExport snapshot) implements Backup {
    private static final int CHUNK_BYTES = 64 << 10;

    @Override
    public Source<ByteString, NotUsed> source() {
        return Source.unfoldResource(this::open, StreamedBackup::next, TableExport.Stream::close)
                .prepend(Source.single(ByteString.fromArrayUnsafe(header.joined())));
    }

    private TableExport.Stream open() {
        try {
            return snapshot.open();
        } catch (TableFailed released) {
            throw new DeclinedException("The backup of group " + info.group() + " is no longer on this node's disk,"
                    + " because it was not read in time or the replica has stopped. Take another one.");
        }
    }

    private static Optional<ByteString> next(TableExport.Stream stream) {
        byte[] chunk = stream.next(CHUNK_BYTES);
        return chunk.length == 0 ? Optional.empty() : Optional.of(ByteString.fromArrayUnsafe(chunk));
    }
}
