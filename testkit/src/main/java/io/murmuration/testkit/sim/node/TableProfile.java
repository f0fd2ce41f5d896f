package io.murmuration.testkit.sim.node;

import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where the processes of a run keep their entities, and how little memory they have for changes. It uses its
 * own random stream. Not thread-safe.
 */
public final class TableProfile {
    /** This many other replicas share the heap for changes. Folding often pauses while they lend none of it. */
    private static final int NEIGHBOURS = 127;

    private static final List<Double> DISK_SHARES = List.of(1.0, 1.0, 0.7, 0.7, 0.3);
    private static final int CHUNK_BYTES_MIN = 500;

    private final Object initial;
    private final SimRandom random;
    private double diskShare;
    private final long changesBytes;
    private final int chunkBytesMin;
    private final Map<SimHost, Pick> picks = new HashMap<>();
    private final List<TableMemory> neighbours = new ArrayList<>();
    private boolean neighboursLend;

    /** The entity of a workload with so few keys that its table can be sent in tiny chunks. */
    public interface FewEntities {}

    private record Pick(long process, @Nullable ChangesBudget budget) {}

    /** {@code initial} is the initial state of the application's machine. */
    public TableProfile(Object initial, long seed, boolean distant) {
        // Four smaller chunks in each round trip would make a snapshot slower than a log of a hundred times its size.
        this.chunkBytesMin = distant ? LinkWindow.PIECE_BYTES_MIN : CHUNK_BYTES_MIN;
        this.initial = initial;
        this.neighboursLend = SimRandom.named(seed, "neighbours").chance(0.2);
        this.random = SimRandom.named(seed, "tables");
        this.diskShare = random.pick(DISK_SHARES);
        this.changesBytes = (long) ((hasFewEntities() ? 300 : 1_200) * StrictMath.pow(30, random.nextDouble()));
    }

    /** Makes every later process keep its tables on disk. */
    public void alwaysOnDisk() {
        diskShare = 1;
    }

    /** Makes every later process keep its tables in the heap. */
    public void alwaysInHeap() {
        diskShare = 0;
    }

    /** Limits the multiplier of the callers if each command may create an entity, because snapshots check them all. */
    public int crowd(int drawn) {
        return EntityState.in(initial) == null || hasFewEntities() ? drawn : Math.min(drawn, 2);
    }

    private boolean hasFewEntities() {
        return EntityState.withoutTable(initial) instanceof FewEntities;
    }

    /** The heap for changes in the node's current process, or null if that keeps its tables in the heap. */
    @Nullable
    ChangesBudget budget(SimNode node) {
        SimHost host = node.host();
        Pick pick = picks.get(host);
        if (pick == null || pick.process() != host.process()) {
            pick = new Pick(host.process(), random.chance(diskShare) ? newBudget() : null);
            picks.put(host, pick);
        }
        return pick.budget();
    }

    private ChangesBudget newBudget() {
        ChangesBudget budget = new ChangesBudget(changesBytes * (NEIGHBOURS + 1), changesBytes / 4);
        for (int count = 0; count < NEIGHBOURS; count++) {
            neighbours.add(budget.join());
        }
        if (neighboursLend) {
            calm();
        }
        return budget;
    }

    /** The most that a replica's dry runs may hold. Its equal share was larger before other groups started. */
    long dryRunBytesMax(Backing disk) {
        return (disk.changesBytesMax() + 1) * changesBytes / disk.memory().equalShareBytes();
    }

    /**
     * Most rows of a table are those of timers, effects and keys. Smaller chunks would outlast the checks' deadlines.
     */
    int chunkBytes(int usual) {
        return hasFewEntities() ? Math.max(chunkBytesMin, usual) : 48 * usual;
    }

    /** The neighbours stop hanging. They stay, and lend what any idle replica does. */
    public void calm() {
        neighboursLend = true;
        neighbours.forEach(neighbour -> neighbour.holds(0, 0, 0));
        neighbours.clear();
    }
}
