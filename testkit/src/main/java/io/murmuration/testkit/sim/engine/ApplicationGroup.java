package io.murmuration.testkit.sim.engine;

import io.murmuration.Group;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import java.util.List;
import java.util.Objects;

/**
 * One group of an {@link ApplicationCluster}. Its replicas run only the folds that production runs. Not thread-safe.
 */
public abstract class ApplicationGroup extends EngineGroup {
    private static final int RESULT_BYTES_MAX = 131_072;

    private final TableProfile tables;
    private final RaftChecker checker;

    protected ApplicationGroup(SimEngine engine, int place, SimGroup group, TableProfile tables) {
        super(engine, place, group, 0);
        this.tables = tables;
        this.checker = new RaftChecker(
                group, new QuiescenceChecker(engine.profile(), group.names().size())) {};
    }

    @Override
    public RaftChecker checker() {
        return checker;
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        Group<?> definition = node.definition();
        return definition == null ? group().machine() : definition.machine();
    }

    @Override
    public EffectRunner effects(SimNode node) {
        return new EffectRunner(
                Objects.requireNonNull(node.definition()),
                group().codec(),
                RESULT_BYTES_MAX,
                job -> complete(node, job));
    }

    @Override
    public TableProfile tables() {
        return tables;
    }

    @Override
    public boolean checksFolds() {
        return false;
    }

    @Override
    public List<String> contacts() {
        return group().names();
    }

    @Override
    public boolean placesGroups() {
        return true;
    }
}
