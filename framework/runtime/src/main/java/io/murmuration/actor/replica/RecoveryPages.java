package io.murmuration.actor.replica;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Bounds the pages that the recovering replicas of a node read at once, to an eighth of the heap. A journal is asked
 * for a number of records, whose sizes are unknown, so each counts as a full batch. Thread-safe.
 */
final class RecoveryPages implements Extension {
    private static final long RECORD_BYTES = 128 << 10;
    private static final int HEAP_DIVISOR = 8;
    private static final int PAGE_RECORDS_MAX = 256;

    private final long recordsMax;

    /** By reader, in order of arrival. Those that have started come first. */
    private final Map<Object, Request> requests = new LinkedHashMap<>();

    private final Set<Object> started = new HashSet<>();

    private record Request(long records, Runnable start) {}

    RecoveryPages(long heapBytes) {
        recordsMax = Math.max(2, heapBytes / HEAP_DIVISOR / RECORD_BYTES);
    }

    static RecoveryPages of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    /** Leaves room for a second page, so that one slow read does not hold up all groups. */
    long pageRecordsMax() {
        return Math.min(PAGE_RECORDS_MAX, recordsMax / 2);
    }

    /** What a reader of large records requests. There is room for only one of them, beside small pages. */
    long largeRecords() {
        return recordsMax / 2 + 1;
    }

    /** Runs {@code start}, which must not block, once there is room. A reader has one request at a time. */
    synchronized void request(Object reader, long records, Runnable start) {
        requests.put(reader, new Request(records, start));
        startFitting();
    }

    /** Ends the reader's request, if it has one, whether or not it has started. */
    synchronized void release(Object reader) {
        requests.remove(reader);
        started.remove(reader);
        startFitting();
    }

    private void startFitting() {
        long records = 0;
        for (Map.Entry<Object, Request> next : requests.entrySet()) {
            records += next.getValue().records();
            if (records > recordsMax) {
                return;
            }
            if (started.add(next.getKey())) {
                next.getValue().start().run();
            }
        }
    }

    private static final class Id extends ExtensionId<RecoveryPages> {
        private static final Id INSTANCE = new Id();

        @Override
        public RecoveryPages createExtension(ActorSystem<?> system) {
            return new RecoveryPages(Runtime.getRuntime().maxMemory());
        }
    }
}
