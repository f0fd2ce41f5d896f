package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.LogMessage.StateMeasured;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** What a replica claims of its node's volume. */
class DiskClaimsTest {
    private static final long GIB = 1 << 30;
    private static final UUID ID = new UUID(1, 1);
    private static final Peer SELF = new Peer("n1", ID);

    private final DiskSpace space = new DiskSpace(0);
    private final GrowthWatch watch = new GrowthWatch(fake(ReplicaHost.class));
    private StateMeasured told = StateMeasured.NONE;

    record Put(String key) implements Command<Void> {}

    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "toLog" -> {
                        told = (StateMeasured) arguments[0];
                        yield null;
                    }
                    case "nanos" -> 0L;
                    case "log" -> NOPLogger.NOP_LOGGER;
                    case "isImmutable" -> false;
                    default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null;
                }));
    }

    private void leave(long free) {
        DiskSpace.Volume volume = new DiskSpace.Volume(8 * GIB, free);
        space.measured(Map.of(DiskSpace.Use.JOURNAL, volume, DiskSpace.Use.SNAPSHOTS, volume));
    }

    private AppliedState<?> measureLargeState() {
        StateMachine<Object> machine = StateMachine.<Object>startingFrom(Collections.nCopies(30_000, "x".repeat(200)))
                .on(Put.class, (old, put, meta) -> Applied.of(old))
                .covering(Put.class);
        AppliedState<?> state = new AppliedState<>(
                new Blueprint<>("g", SELF, machine, fake(Codec.class), MachineSettings.DEFAULT),
                Members.NONE,
                machine.initial());
        leave(7 * GIB);
        watch.step(state, space);
        return state;
    }

    @Test
    void theErrorInTheEstimateOfARestoredStateIsNoGrowth() {
        measureLargeState();
        assertThat(told.growthSince(1_000)).isZero();
        assertThat(told.growthSince(0)).as("without a snapshot").isGreaterThan(6_000_000);
    }

    @Test
    void growthIsScaledDownToACompactSnapshot() {
        assertThat(new StateMeasured(3_000, 1_000).growthSince(10)).isEqualTo(20);
        assertThat(new StateMeasured(3_000, 1_000).growthSince(5_000)).isEqualTo(2_000);
    }

    @Test
    void aLargeStateIsMeasuredRarelyUntilSpaceGetsShort() {
        AppliedState<?> state = measureLargeState();
        state.fold(new Entry(new EntryId(1, 1), 0, new Payload.NoOp()), null);
        assertThat(watch.step(state, space) / 1_000_000).isEqualTo(5 + 32 * 150);
        leave(GIB / 4);
        assertThat(watch.step(state, space) / 1_000_000).isEqualTo(5 + 150);
    }

    @Test
    void aFailedSaveGrantsAnOverdraftOnlyToAStateInTheHeap() {
        Object entities = Entities.startingFrom("", Put.class, Put::key)
                .on(Put.class, (old, put, meta) -> Applied.of(old))
                .build()
                .initial();
        assertThat(overdraftAfterFailedSave("a plain state with its feed on disk"))
                .isPositive();
        assertThat(overdraftAfterFailedSave(entities)).isZero();
    }

    private long overdraftAfterFailedSave(Object initial) {
        Snapshots core = new Snapshots(SELF, new SnapshotSettings(4, Duration.ofSeconds(1), 100), null);
        SnapshotsDriver driver = new SnapshotsDriver(
                new ReplicaId("g", ID, SELF),
                core,
                fake(ReplicaHost.class),
                fake(SnapshotsDriver.Storage.class),
                NodeMemory.unlimited());
        var settings =
                new TableSnapshots.Settings(initial, fake(Codec.class), new ChangesBudget(GIB), GIB, GIB, rows -> {});
        driver.useTables(
                new TableSnapshots(settings, fake(TableSnapshots.Heads.class), fake(TableFiles.class), Heap.UNLIMITED),
                job -> {});
        driver.useDisk(space);
        leave(GIB / 4);
        driver.perform(core.encoded(new EntryId(1, 1), Blocks.of(new byte[1]), 0));
        driver.saveFailed(1, "no space");
        return space.overdraftAfter("g", 0);
    }
}
