package io.murmuration.rocksdb;

import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.Status;

/**
 * Keeps one database out of RocksDB's recovery from a compaction that found no space. That recovery ends only when all
 * inputs of the compaction would fit, and meanwhile refuses any other unless its inputs fit twice, even if they are
 * dead. Without it, the error stays recorded, but writes, flushes and compactions continue. Thread-safe.
 */
final class RecoveryVeto extends AbstractEventListener {
    private volatile boolean used;

    RecoveryVeto() {
        super(EnabledEventCallback.ON_ERROR_RECOVERY_BEGIN);
    }

    @Override
    public boolean onErrorRecoveryBegin(BackgroundErrorReason reason, Status error) {
        if (reason != BackgroundErrorReason.COMPACTION || error.getSubCode() != Status.SubCode.NoSpace) {
            return true;
        }
        used = true;
        return false;
    }

    /** RocksDB's threads can call a listener only if the system class loader has RocksDB's classes. */
    boolean wasUsed() {
        return used;
    }
}
