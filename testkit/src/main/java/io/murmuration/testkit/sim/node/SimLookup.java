package io.murmuration.testkit.sim.node;

import io.murmuration.actor.driver.LookupDriver;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the {@link LookupDriver} of a node that is a client of its group. Not thread-safe. */
final class SimLookup extends SimActor implements LookupDriver.Host {
    final LookupDriver driver;
    private List<String> members = List.of();

    SimLookup(SimNode node, GroupStart groupStart) {
        super(node, ActorKind.GROUP);
        this.driver = new LookupDriver(
                node.group().name(), node.name(), node.group().electionTimeout(), groupStart.contacts(), this);
    }

    List<String> members() {
        return members;
    }

    @Override
    public void found(List<String> found) {
        members = found;
    }

    @Override
    public Collection<String> nodes() {
        return node.environment().contacts();
    }

    @Override
    public void logOnce(@Nullable String sentence, boolean warning) {}
}
