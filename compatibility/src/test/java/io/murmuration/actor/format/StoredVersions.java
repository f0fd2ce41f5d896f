package io.murmuration.actor.format;

import io.murmuration.core.model.StoreRecord;
import java.util.stream.IntStream;

/** The format versions that this build reads. It is in this package to see the tables of formats. */
public final class StoredVersions {
    private static final int FIRST_RELEASED_SNAPSHOT = 3;

    private StoredVersions() {}

    public static IntStream ofRecord(StoreRecord record) {
        Format<? extends StoreRecord> format = RecordSerializer.FORMATS.of(record);
        return IntStream.rangeClosed(format.oldest(), format.version());
    }

    public static IntStream ofSnapshots() {
        return IntStream.rangeClosed(FIRST_RELEASED_SNAPSHOT, SnapshotFormat.WITH_HOLD);
    }
}
