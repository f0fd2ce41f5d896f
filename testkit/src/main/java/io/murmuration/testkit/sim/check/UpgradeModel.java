package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.model.Entry;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.EventFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Follows the command of a machine version from its activation until a leader has logged it. Not thread-safe. */
final class UpgradeModel {
    private static final int NONE = -1;

    private final SimGroup group;

    /** The version that the state is in while an upgrade is pending. */
    private int from = NONE;

    private boolean failed;

    UpgradeModel(SimGroup group) {
        this.group = group;
    }

    void activated(int previous) {
        from = from == NONE ? previous : from;
    }

    /** Whether commands may be refused for the upgrade. */
    boolean hasFailed() {
        return failed;
    }

    /**
     * Takes an attempt, and returns the command that it leaves to a timer, or null.
     *
     * @param folded the command whose result the entry has
     * @param fails whether a release refuses a command or throws for it
     */
    @Nullable
    Command<?> attempted(
            Entry entry, SchemaChange change, int to, @Nullable Command<?> folded, Predicate<Command<?>> fails) {
        List<@Nullable Command<?>> commands = new ArrayList<>();
        boolean mayFail = false;
        for (StateMachine<?> release : group.releases()) {
            MachineOptions.Upgrade upgrade = release.options().upgrade();
            if (release.options().version() >= to) {
                try {
                    commands.add(upgrade == null || from == NONE ? null : upgrade.command(from, to));
                } catch (RuntimeException thrown) {
                    mayFail = true;
                }
            }
        }
        failed = change.step() == SchemaChange.Step.UPGRADE_FAILED;
        Command<?> deferred = failed || change.detail().isEmpty()
                ? null
                : (Command<?>)
                        group.codec().decode(new RowInput(Base64.getDecoder().decode(change.detail())).encoded());
        boolean expected = failed
                ? mayFail || commands.stream().filter(Objects::nonNull).anyMatch(fails)
                : deferred == null
                        ? commands.contains(folded)
                        : folded == null && commands.contains(deferred) && fails.test(deferred);
        if (!expected) {
            throw Invariant.MACHINE_VERSION.violatedBy(EventFormatter.of(entry) + " applies " + folded + " and defers "
                    + deferred + ", but the releases upgrade to version " + to + " with " + commands + ".");
        }
        from = failed ? from : NONE;
        return deferred;
    }

    void requireDone(Entry entry, Command<?> folded) {
        if (from != NONE) {
            throw Invariant.MACHINE_VERSION.violatedBy(
                    folded + " at " + entry.id() + " overtakes the upgrade from version " + from + ".");
        }
    }
}
