package io.murmuration.testkit.sim.random;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.SurvivorDisk;
import java.util.List;
import java.util.Objects;

/**
 * Recovers a group on two survivors. Exactly one must halt, and not one that has grown or has the longer log. An
 * operator can overrule that, and the conflict then stays reported. Not thread-safe.
 */
final class RecoveredTwiceIncident extends OperatorIncident implements SimObserver {
    private static final long ADVANCE = 1_000_000_000;

    /** In election timeouts: longer than any report outlives the message that caused it. */
    private static final int LONG = 50;

    private final SimNode first;
    private final SimNode second;
    private SimNode kept;

    RecoveredTwiceIncident(Simulation simulation, SimRandom random, List<SimNode> voters) {
        super(simulation, random, voters);
        this.first = voters.get(0);
        this.second = voters.get(1);
        this.kept = first;
    }

    void run() {
        begin("the group is recovered twice", this);
        work();
        voters.forEach(this::stop);
        recover(first);
        recover(second);
        voters.stream().skip(2).forEach(node -> wipe(node, names(voters), false));
        boolean grown = random.nextBoolean();
        if (grown) {
            engine.network().calm();
            start(first);
            AdminRequest add = new AdminRequest.AddMembers(List.of(voters.get(2).name()));
            await(() -> isGrown(add), "the first recovery does not grow");
            engine.network().disturb();
        }
        voters.forEach(this::start);
        work();
        settle();
        await(() -> isHalted(first) || isHalted(second), "both recoveries serve");
        kept = isHalted(second) ? first : second;
        SimNode halted = kept == first ? second : first;
        requireReported(halted);
        if (grown ? kept != first : last(kept) < last(halted)) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(halted.name() + " has halted instead of " + kept.name() + ".");
        }
        if (grown && random.nextBoolean()) {
            overrule(halted);
        }
        wipe(halted, names(voters), false);
        repeat(new AdminRequest.SetMembers(names(voters)), this::isHealthy, "the group does not grow back");
        await(
                () -> voters.stream()
                        .allMatch(node -> node.notices().otherGroups().isEmpty()),
                "another group is still reported");
    }

    private boolean isGrown(AdminRequest add) {
        if (members().voters().size() == 1) {
            order(add);
        }
        return members().voters().size() > 1 && !members().joint();
    }

    /** Stops the replica afterwards, while it is not known to have halted. */
    private void overrule(SimNode halted) {
        String token = Objects.requireNonNull(halted.halted()).token();
        stop(halted);
        halted.configure(new SimNode.Startup(names(voters), false, token));
        start(halted);
        await(halted::leads, "keep-history does not lift the halt");
        ReplicatedLog run = halted.log();
        requireReported(halted);
        await(() -> halted.log() == run, "the kept replica has stopped again");
        stop(halted);
        requireReported(halted);
    }

    private void requireReported(SimNode other) {
        engine.runFor(LONG * timeout);
        await(
                () -> kept.serves()
                        && kept.notices().otherGroups().stream()
                                .anyMatch(notice -> notice.node().equals(other.name())),
                kept.name() + " does not serve, or does not report " + other.name());
    }

    private void recover(SimNode survivor) {
        SurvivorDisk disk = new SurvivorDisk(survivor);
        disk.recover(
                random,
                new EntryId(
                        disk.journal.last().index() + ADVANCE,
                        disk.journal.ballot().term() + 1));
    }

    private static long last(SimNode node) {
        return node.disk().journal().last().index();
    }

    @Override
    boolean isManaged(SimNode node) {
        return kept.groupId() != null && Objects.equals(kept.groupId(), node.groupId());
    }

    @Override
    public void halts(SimNode node, Halt halt) {
        if (!(halt instanceof Halt.Duplicate) || (node != first && node != second)) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " halted: " + halt);
        }
    }
}
