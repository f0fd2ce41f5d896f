package io.murmuration.sharding.node;

import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.Move;
import io.murmuration.sharding.placement.MoveHistory;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementEffect.ComputePlan;
import io.murmuration.sharding.placement.PlacementEffect.RequestMove;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReadMap;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.routing.GroupSlot;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** This node's access to the placement group, with the handlers of that group's effects. Thread-safe. */
final class PlacementGroup {

    /** Short, so that a former leader's request soon ends. A membership change continues between the requests. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final ShardedGroup<?> definition;
    private final ServiceIdentity identity;
    private final ShardingSettings settings;
    private final IntFunction<GroupSlot> shards;
    private final Executor blocking;
    private final Logger log;
    private final GroupSlot slot;
    private final MoveHistory history = new MoveHistory();
    private final AtomicReference<PlacementMap> copy = new AtomicReference<>(PlacementMap.EMPTY);

    PlacementGroup(NodeContext context, ShardedGroup<?> definition, IntFunction<GroupSlot> shards) {
        this.definition = definition;
        this.identity = ServiceIdentity.of(
                definition.shards(), definition.replicationFactor(), Partitions.of(definition.machine()));
        this.settings = context.settings();
        this.shards = shards;
        this.blocking = context.scheduler();
        this.log = context.log();
        this.slot = new GroupSlot(
                context.groups(),
                this::group,
                definition.placementGroup(),
                () -> contacts(PlacementMap.PLACEMENT),
                context.scheduler());
    }

    private Group<PlacementMap> group() {
        return Group.of(definition.placementGroup(), PlacementMachine.MACHINE)
                .handling(ComputePlan.class, (effect, delivery) -> plan())
                .handling(RequestMove.class, (effect, delivery) -> move(effect))
                .delivering(DeliverySettings.DEFAULT.withBackoff(Duration.ofMillis(100), Duration.ofSeconds(5)));
    }

    /** This node's definition. */
    ServiceIdentity identity() {
        return identity;
    }

    GroupSlot slot(int shard) {
        return shard == PlacementMap.PLACEMENT ? slot : shards.apply(shard);
    }

    String name(int shard) {
        return shard == PlacementMap.PLACEMENT ? definition.placementGroup() : definition.groupName(shard);
    }

    boolean isLeader() {
        Replica<?> replica = slot.replica();
        return replica != null && replica.isLeader();
    }

    /** The map as last read; empty before the first read. */
    PlacementMap copy() {
        return Objects.requireNonNull(copy.get());
    }

    /** The nodes that probably run a group, its leader first. */
    Collection<String> contacts(int number) {
        ShardEntry shard = copy().shard(number);
        Set<String> nodes = new LinkedHashSet<>();
        if (shard.configuration() != null) {
            nodes.add(shard.configuration().leader());
        }
        List.of(shard.voters(), shard.initial()).forEach(nodes::addAll);
        return nodes;
    }

    /**
     * Reads the map linearizably.
     *
     * @param whole false to fetch only what has changed since the last read. That misses the changes that a rollback of
     *     the placement group has undone
     */
    @SuppressWarnings("ReferenceEquality") // Only the copy that was refreshed is replaced.
    CompletionStage<PlacementMap> read(Duration timeout, boolean whole) {
        PlacementMap known = copy();
        return ReadMap.refresh(
                        whole ? PlacementMap.EMPTY : known,
                        settings.bytes(),
                        query -> slot.call(timeout, (client, left) -> client.query(query, left)))
                .thenApply(map -> {
                    copy.updateAndGet(current -> whole || current == known ? map : current);
                    return map;
                });
    }

    <R> CompletionStage<R> ask(Command<R> command, Duration timeout) {
        return slot.call(timeout, (client, left) -> client.ask(command, left));
    }

    private CompletionStage<?> plan() {
        Replica<?> replica = Objects.requireNonNull(slot.replica(), "The placement group has stopped on this node.");
        return replica.readLocal(PlacementMap.class::cast)
                .thenApplyAsync(
                        map -> history.plan(
                                map.value(), settings.bytes(), settings.repairs(), definition.startsOnOneNode()),
                        blocking)
                .thenCompose(next -> {
                    CompletionStage<?> applied = CompletableFuture.completedFuture(null);
                    for (Command<?> command : next.first()) {
                        applied = applied.thenCompose(previous -> ask(command, REQUEST_TIMEOUT));
                    }
                    return applied.thenApply(all -> next.plan());
                });
    }

    private CompletionStage<?> move(RequestMove effect) {
        if (!effect.identity().equals(identity)) {
            throw new IllegalStateException("This node cannot move replicas: " + identity.mismatch(effect.identity()));
        }
        return ask(new ConfirmMove(effect.shard(), effect.move().id()), REQUEST_TIMEOUT)
                .thenCompose(current -> current ? request(effect) : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<MoveRequested> request(RequestMove effect) {
        Move move = effect.move();
        GroupSlot group = slot(effect.shard());
        CompletionStage<?> request = switch (move.kind()) {
            case REPLICA ->
                move.to() == null
                        ? group.retainMembers(move.voters(), Objects.requireNonNull(move.from()), REQUEST_TIMEOUT)
                        : group.setMembers(move.voters(), REQUEST_TIMEOUT);
            case REPAIR -> group.replace(Objects.requireNonNull(move.to()), REQUEST_TIMEOUT);
            case LEADER -> group.transferLeadership(Objects.requireNonNull(move.to()), REQUEST_TIMEOUT);
        };
        return request.handle((members, failure) -> {
            Outcome outcome = failure == null ? Outcome.DONE : outcome(Failures.cause(failure));
            String message = failure == null ? "" : Failures.message(failure);
            log.atLevel(outcome == Outcome.DONE && move.kind() == Placement.MoveKind.LEADER ? Level.DEBUG : Level.INFO)
                    .log(
                            "[{}/{}] requested a move group={} kind={} from={} to={} voters={} outcome={} {}",
                            definition.placementGroup(),
                            settings.node(),
                            name(effect.shard()),
                            move.kind(),
                            Objects.requireNonNullElse(move.from(), "-"),
                            Objects.requireNonNullElse(move.to(), "-"),
                            move.voters(),
                            outcome,
                            message);
            return new MoveRequested(effect.shard(), move.id(), outcome, message);
        });
    }

    private static Outcome outcome(Throwable failure) {
        return failure instanceof OutcomeUnknownException ? Outcome.UNKNOWN : Outcome.FAILED;
    }
}
