package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.BufferOverflowException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotLoadsTest {
    @Test
    void aFullHeapDelaysALoadAndOnlyAnotherFailureLosesTheSnapshot() {
        List<String> events = new ArrayList<>();
        List<Runnable> retries = new ArrayList<>();
        SnapshotLoads loads = new SnapshotLoads((min, max) -> events.add("load " + max), retries::add);

        loads.exactly(7, found -> events.add("found"), index -> events.add("lost " + index));
        loads.failed(new IllegalStateException(new BufferOverflowException()));
        assertThat(events).containsExactly("load 7");

        retries.remove(0).run();
        loads.failed(new IllegalStateException("wrong checksum"));
        assertThat(events).containsExactly("load 7", "load 7", "lost 7");
    }
}
