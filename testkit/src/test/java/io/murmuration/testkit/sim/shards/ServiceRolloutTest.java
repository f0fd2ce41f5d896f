package io.murmuration.testkit.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Deploys releases on four nodes, each of which lacks one of the four shards. */
final class ServiceRolloutTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final int SHARDS = 4;
    private static final Table<Note> NOTES = Table.of("notes", Note.class);
    private static final Table<Note> TAGS = Table.of("tags", Note.class);

    private static final ShardedGroup<?> FIRST =
            service(books().table(NOTES).table(TAGS).onRows(Write.class, (book, rows, write, meta) -> {
                rows.put(write.tag() ? TAGS : NOTES, "row", new Note(1));
                return Applied.of(new Book(1));
            }));
    private static final ShardedGroup<?> DROPPING = service(dropping().table(TAGS));

    /** Only shard 0 has a tag, and so refuses this. */
    private static final ShardedGroup<?> WITHOUT_TAGS = service(dropping());

    private final ServiceSimulation simulation = new ServiceSimulation(
            new ServiceRun(
                    FIRST, Map.of(), null, List.of(), List.of(), new Accounts(1), null, 3, 4, 1, 0, Set.of(), T, T),
            new Trace(null));
    private final List<SimProcess> nodes = simulation.nodes();

    record Book(int opened) implements TableProfile.FewEntities {}

    record Note(int number) {}

    record Write(String book, boolean tag) implements Command<Void> {}

    private static EntityBuilder<Book> books() {
        return Entities.startingFrom(new Book(0), Write.class, Write::book).rejectingOnException();
    }

    private static EntityBuilder<Book> dropping() {
        return books().on(Write.class, (book, write, meta) -> Applied.of(book)).droppingTable("notes");
    }

    private static ShardedGroup<?> service(EntityBuilder<Book> books) {
        return ShardedGroup.of("books", books.build(), ShardSettings.ofShards(SHARDS));
    }

    ServiceRolloutTest() {
        simulation.engine().calm();
        simulation.tables().calm();
        deploy(FIRST, nodes);
        IntStream.range(0, SHARDS).forEach(shard -> write(shard, false));
        write(0, true);
        nodes.forEach(node -> IntStream.range(0, SHARDS)
                .boxed()
                .flatMap(shard -> Stream.ofNullable(node.groups().replica(FIRST.groupName(shard))))
                .forEach(replica -> replica.admin().requestSnapshot()));
        pass(2);
    }

    @Test
    void noShardDropsBeforeTheLastNodeAsksForIt() {
        deploy(DROPPING, nodes.subList(0, 3));
        assertThat(replicasWithNotes()).isEqualTo(3 * SHARDS);

        deploy(FIRST, nodes.subList(0, 1));
        deploy(DROPPING, nodes.subList(3, 4));
        assertThat(replicasWithNotes()).as("after a rollback of the first node").isEqualTo(3 * SHARDS);

        deploy(DROPPING, nodes.subList(0, 1));
        assertThat(replicasWithNotes()).isZero();
    }

    @Test
    void noShardDropsWhileAnotherRefusesTheRelease() {
        deploy(WITHOUT_TAGS, nodes);
        assertThat(replicasWithNotes()).isEqualTo(3 * (SHARDS - 1));

        deploy(FIRST, nodes);
        assertThat(replicasWithNotes()).isEqualTo(3 * SHARDS);
    }

    @Test
    void onlyTheNodesWhoseReplicaRefusesTheReleaseFailToBecomeReady() {
        for (SimProcess node : nodes) {
            deploy(WITHOUT_TAGS, List.of(node));
            var ready = node.service().ready();
            pass(1);
            if (node.groups().replica(FIRST.groupName(0)) == null) {
                assertThat(ready).isCompleted();
            } else {
                assertThat(ready).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("table tags");
            }
        }
    }

    @Test
    void aShardWithoutAQuorumDoesNotKeepANodeFromBecomingReady() {
        List<SimProcess> members = nodes.stream()
                .filter(node -> node.groups().replica(FIRST.groupName(0)) != null)
                .toList();
        deploy(WITHOUT_TAGS, members.subList(1, 3));
        deploy(FIRST, members.subList(0, 1));

        var ready = members.get(0).service().ready();
        pass(1);

        assertThat(ready).isCompleted();
    }

    private void write(int shard, boolean tag) {
        Write write = Stream.iterate(0, number -> number + 1)
                .map(number -> new Write("b" + number, tag))
                .filter(each -> FIRST.shardOf(each) == shard)
                .findFirst()
                .orElseThrow();
        var reply = nodes.get(0)
                .service()
                .ask(new TracedService.Asked(simulation.engine().now(), shard, write));
        pass(2);
        assertThat(reply).isCompleted();
    }

    private void deploy(ShardedGroup<?> release, List<SimProcess> targets) {
        targets.stream().filter(SimProcess::isUp).forEach(node -> node.crash(0));
        targets.forEach(node -> node.release = TracedService.of(release, release.machine(), Map.of()));
        targets.forEach(SimProcess::start);
        pass(30);
    }

    private void pass(int timeouts) {
        simulation.engine().runFor(timeouts * T.toNanos());
    }

    /** Counts only those that run. */
    private long replicasWithNotes() {
        return nodes.stream()
                .flatMap(node -> IntStream.range(0, SHARDS).mapToObj(node::node))
                .flatMap(replica -> Stream.ofNullable(replica.machine()))
                .filter(machine ->
                        StoredRelations.hasData(machine.appliedState().table(), "notes"))
                .count();
    }
}
