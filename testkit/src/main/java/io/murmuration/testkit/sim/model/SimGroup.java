package io.murmuration.testkit.sim.model;

import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a simulated group, shared by all its nodes.
 *
 * @param name the group's name, unique on each node
 * @param initialMembers the initial members, the first of which generates the group id
 * @param releases the releases of the user's state machine, oldest first
 * @param laws the invariants that every state must satisfy
 */
public record SimGroup(
        String name,
        List<String> names,
        List<String> initialMembers,
        List<StateMachine<?>> releases,
        SimCodec codec,
        Duration electionTimeout,
        List<StateInvariant> laws) {
    /** The group's name in a run with one group. */
    static final String NAME = "simulated";

    public static SimGroup of(
            List<String> names, StateMachine<?> machine, Duration electionTimeout, List<StateInvariant> laws) {
        return of(names, List.of(machine), null, electionTimeout, laws);
    }

    /** Creates a group. Unless {@code production} is null, that codec checks every command, reply and state. */
    public static SimGroup of(
            List<String> names,
            List<StateMachine<?>> releases,
            @Nullable Codec production,
            Duration electionTimeout,
            List<StateInvariant> laws) {
        return new SimGroup(
                NAME,
                names,
                names,
                releases,
                new SimCodec(
                        production,
                        releases.get(releases.size() - 1).options().effects(),
                        releases.get(0).options().entities()),
                electionTimeout,
                laws);
    }

    /** The first release. */
    public StateMachine<?> machine() {
        return releases.get(0);
    }

    public StateMachine<?> lastRelease() {
        return releases.get(releases.size() - 1);
    }

    /**
     * The indices that only some releases declare for the same machine version. Replicas may differ in their entries.
     */
    public Set<String> optionalIndices() {
        Set<String> optional = new TreeSet<>();
        for (StateMachine<?> release : releases) {
            int version = release.options().version();
            Set<String> own = States.indices(release, version);
            Set<String> last = States.indices(lastRelease(), version);
            Stream.concat(own.stream(), last.stream())
                    .filter(id -> own.contains(id) != last.contains(id))
                    .forEach(optional::add);
        }
        return optional;
    }

    public @Nullable Object initialEntity() {
        EntityState<?> entities = EntityState.in(machine().initial());
        return entities == null ? null : entities.schema().initial();
    }

    public boolean hasSameFolds() {
        return initialEntity() instanceof Redeployment.SameFolds;
    }

    public boolean hasRandomFolds() {
        return initialEntity() instanceof Redeployment.RandomFolds;
    }

    /** Whether a built-in machine is run to change its indices without machine versions. */
    public boolean redeploysIndices() {
        return hasSameFolds() && !optionalIndices().isEmpty();
    }

    /** Whether a release relies on dry runs to survive a fold that throws. */
    public boolean rejectsOnException() {
        return releases.stream().anyMatch(release -> release.options().rejectsOnException());
    }

    public boolean hasEntities() {
        return machine().options().entities();
    }

    /** Whether a release declares calls between entities. */
    public boolean hasCalls() {
        return hasEntities()
                && releases.stream()
                        .anyMatch(release -> States.kinds(release.initial()).hasCalls());
    }

    public boolean hasFeed() {
        return releases.stream().anyMatch(release -> release.options().publishing() != null);
    }

    public boolean hasTable() {
        return hasEntities() || hasFeed();
    }

    public SimGroup withCodec(SimCodec other) {
        return new SimGroup(name, names, initialMembers, releases, other, electionTimeout, laws);
    }

    public SimGroup named(String other) {
        return new SimGroup(other, names, initialMembers, releases, codec, electionTimeout, laws);
    }

    /**
     * Returns a copy in which only the first {@code count} nodes are initial members. The others may be added later.
     */
    public SimGroup foundedBy(int count) {
        return new SimGroup(name, names, names.subList(0, count), releases, codec, electionTimeout, laws);
    }

    /** Whether a release has kinds, tables, indices or requests. */
    public boolean hasRows() {
        return releases.stream()
                .flatMap(release -> Stream.ofNullable(EntityState.in(release.initial())))
                .anyMatch(entities -> !Kinds.of(entities.schema()).arePlain());
    }
}
