package io.murmuration.testkit.replay;

import io.murmuration.AttemptLimit;
import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.codec.GroupDigests;
import io.murmuration.core.apply.entities.UnreadableEntity;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardClients;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.testkit.ProductionCodec;
import io.murmuration.testkit.replay.Programs.Box;
import io.murmuration.testkit.replay.Programs.Change;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Echo;
import io.murmuration.testkit.replay.Programs.Event;
import io.murmuration.testkit.replay.Programs.Mail;
import io.murmuration.testkit.replay.Programs.Other;
import io.murmuration.testkit.replay.Programs.Pile;
import io.murmuration.testkit.replay.Programs.Touch;
import io.murmuration.testkit.replay.Programs.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** One way to build a state machine from {@link Programs}. Its limits are low, so that short logs reach them. */
final class Application {
    enum Trait {
        ENTITIES,
        /** Entities with a second kind, a table, indices and requests. */
        TABLES,
        /** With {@link #TABLES}: partitions, in which folds call other entities. */
        CALLS,
        MUTABLE,
        FEED,
        /** The only shard of a service, which receives what it sends. */
        SHARD,
        /** The first of two shards. */
        TWO_SHARDS,
        /** A fold that throws stops the replica. */
        STRICT,
        /** No effects and no options, so that only the heap sets limits. */
        DEFAULTS,
        REFUSES_KEYS,
        /** Mail is given up after one attempt, and the handler of {@link Touch} returns its effect. */
        HANDLERS,
        OBSERVED,
        /** A wrapper with a list that its fold modifies. */
        WRAPPED,
        /** With {@link #WRAPPED}: the list is immutable until the first fold replaces it. */
        LAZY
    }

    record Audited<S>(List<String> keys, S content) implements StateWrapper<S> {
        @Override
        public Audited<S> withContent(S next) {
            return new Audited<>(keys, next);
        }
    }

    /** The upgrade command of each machine version, from 1. */
    private static final List<String> MIGRATIONS =
            List.of("", "add 100, timer migrated 10 > meta", "add 1, publish migrated", "put migrated 7", "throw");

    private static final DeliverySettings NO_RETRIES =
            new DeliverySettings(Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1), 16);
    private static final Duration KEY_TIME = Duration.ofSeconds(20);
    private static final Duration EVENT_TIME = Duration.ofSeconds(15);
    private static final Map<Set<Trait>, Application> BUILT = new ConcurrentHashMap<>();

    final StateMachine<?> machine;
    final Codec codec;
    final ValueDigests digests;

    /** How many programs all replicas have run. */
    int folds;

    int refusedAnswers;

    /** An instruction that folds skip, as a release with a fix would. */
    String removed = "";

    /** The entities whose folds fail as they do if this release cannot decode them. */
    Set<String> unreadable = Set.of();

    /** Replaces the upgrade command of every version, unless it is null. */
    Do upgrade;

    private final Set<Trait> traits;
    private final ShardedGroup<?> service;

    static Application of(Set<Trait> traits) {
        return BUILT.computeIfAbsent(traits, Application::new);
    }

    Application(Set<Trait> traits) {
        this.traits = traits;
        ShardSettings size = new ShardSettings(has(Trait.TWO_SHARDS) ? 2 : 1, 3);
        Pile pile = new Pile(new ArrayList<>());
        Box box = new Box(0, "");
        if (has(Trait.TABLES)) {
            service = ShardedGroup.of("recorded", tables(box).build(), size);
        } else {
            StateMachine<?> own = has(Trait.MUTABLE) ? withoutTables(pile) : withoutTables(box);
            service = ShardedGroup.of("recorded", own, Change.class, Change::key, size);
        }
        StateMachine<?> whole = isSharded() ? ShardGroups.machinesOf(service).apply(0) : service.machine();
        whole = has(Trait.WRAPPED) ? audited(whole) : whole;
        machine = has(Trait.OBSERVED) ? whole.observed((command, meta, before, result) -> {}) : whole;
        Codec production = ProductionCodec.of(machine);
        codec = RecordingCodec.around(production);
        digests = GroupDigests.of(production);
    }

    private <S> StateMachine<?> audited(StateMachine<S> own) {
        List<String> none = has(Trait.LAZY) ? List.of() : new ArrayList<>();
        return own.spi()
                .derive(inner -> StateMachine.startingFrom(new Audited<>(none, inner.initial()))
                        .on(Do.class, (state, command, meta) -> {
                            List<String> keys =
                                    has(Trait.LAZY) && state.keys().isEmpty() ? new ArrayList<>() : state.keys();
                            keys.add(command.key());
                            return Applied.of(
                                    new Audited<>(
                                            keys,
                                            inner.apply(state.content(), command, meta)
                                                    .state()),
                                    "");
                        })
                        .covering(Do.class));
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean hasEntities() {
        return has(Trait.ENTITIES) || has(Trait.TABLES);
    }

    boolean isSharded() {
        return has(Trait.SHARD) || has(Trait.TWO_SHARDS);
    }

    String keyIn(int shard) {
        return IntStream.range(0, 100)
                .mapToObj(at -> "k" + at)
                .filter(key -> service.shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    Group<?> group(EffectHandler<Mail> mail, ShardClients shards) {
        if (has(Trait.DEFAULTS)) {
            return Group.of("recorded", machine);
        }
        Group<?> group;
        if (has(Trait.HANDLERS)) {
            group = Group.of("recorded", machine)
                    .handling(
                            Mail.class,
                            mail,
                            new AttemptLimit<>(1, (lost, error) -> new Do(lost.key(), lost.program())))
                    .handling(Touch.class, (touch, delivery) -> CompletableFuture.completedFuture(touch));
        } else if (isSharded()) {
            group = new ShardGroups(service.handling(Mail.class, mail), shards).group(0);
        } else {
            group = Group.of("recorded", machine).handling(Mail.class, mail);
        }
        return group.delivering(NO_RETRIES);
    }

    private <S extends Value<S>> StateMachine<?> withoutTables(S initial) {
        return has(Trait.ENTITIES) ? entities(initial).build() : plain(initial);
    }

    private <S extends Value<S>> StateMachine<S> plain(S initial) {
        StateMachine.Builder<S> builder = StateMachine.startingFrom(initial)
                .on(Do.class, (state, command, meta) -> run(state, null, command, meta))
                .on(Touch.class, (state, command, meta) -> Applied.of(state))
                .on(Echo.class, (state, command, meta) -> Applied.of(state, command));
        if (has(Trait.DEFAULTS)) {
            return builder.covering(Change.class);
        }
        builder.emitting(Mail.class)
                .limitingEffects(20, 1 << 20)
                .retainingKeys(KEY_TIME, 4_096)
                .version(MIGRATIONS.size(), this::migration);
        builder = isSharded() ? builder.emitting(Do.class) : builder;
        builder = has(Trait.HANDLERS) ? builder.emitting(Touch.class) : builder;
        builder = has(Trait.FEED) ? builder.publishing(Event.class, EVENT_TIME, 4_096) : builder;
        builder = has(Trait.REFUSES_KEYS) ? builder.refusingKeysWhenFull() : builder;
        return (has(Trait.STRICT) ? builder : builder.rejectingOnException()).covering(Change.class);
    }

    private <S extends Value<S>> EntityBuilder<S> entities(S initial) {
        EntityBuilder<S> builder = Entities.startingFrom(initial, Change.class, Change::key)
                .onRows(Do.class, this::run)
                .on(Touch.class, (state, command, meta) -> Applied.of(state))
                .on(Echo.class, (state, command, meta) -> Applied.of(state, command));
        if (has(Trait.DEFAULTS)) {
            return builder;
        }
        builder.emitting(Mail.class)
                .emitting(Do.class)
                .limitingEffects(20, 1 << 20)
                .retainingKeys(KEY_TIME, 4_096)
                .version(MIGRATIONS.size(), this::migration);
        builder = has(Trait.HANDLERS) ? builder.emitting(Touch.class) : builder;
        builder = has(Trait.FEED) ? builder.publishing(Event.class, EVENT_TIME, 4_096) : builder;
        builder = has(Trait.REFUSES_KEYS) ? builder.refusingKeysWhenFull() : builder;
        return has(Trait.STRICT) ? builder : builder.rejectingOnException();
    }

    private EntityBuilder<Box> tables(Box initial) {
        EntityBuilder<Box> others = Entities.startingFrom(initial, Other.class, Other::key)
                .onRows(
                        Other.class,
                        (box, rows, other, meta) -> run(box, rows, new Do(other.key(), other.program()), meta));
        EntityBuilder<Box> first = entities(initial);
        first = has(Trait.CALLS) ? first.partitionedAt('/').calling(Do.class, Other.class) : first;
        return first.table(Programs.ITEMS)
                .index(Programs.BY_RANK)
                .index(Programs.BY_TEXT)
                .index(Index.of("value", Box.class, Box::value).addedIn(1))
                .kind("other", others)
                .onAnswer(
                        Do.class,
                        (box, rows, asked, answer, meta) -> answered(box, rows, asked.program(), answer, meta))
                .onAnswer(
                        Other.class,
                        (box, rows, asked, answer, meta) -> answered(box, rows, asked.program(), answer, meta));
    }

    private <S extends Value<S>> Applied<S, String> run(S state, Rows rows, Do command, Meta meta) {
        folds++;
        requireReadable(command.key());
        return Programs.run(state, rows, command.key(), command.program().replace(removed, ""), meta);
    }

    private Applied<Box, Void> answered(Box box, Rows rows, String program, Answer<String> answer, Meta meta) {
        unreadable.forEach(this::requireReadable);
        refusedAnswers += answer.refused() ? 1 : 0;
        // Only the receiver of the request stalls the backlog.
        return Programs.answered(
                box, rows, program.replace(removed, "").replaceFirst("^stall \\d+, ", ""), answer, meta);
    }

    private void requireReadable(String key) {
        if (unreadable.contains(key)) {
            throw new io.murmuration.machine.spi.EntityRefused(
                    "The entity " + key + " cannot be read.",
                    new UnreadableEntity(key, new IOException("a new field")));
        }
    }

    private Command<?> migration(int from, int to) {
        if (upgrade != null) {
            return upgrade;
        }
        String program = MIGRATIONS.get(to - 1);
        return program.isEmpty() ? null : new Do(has(Trait.TWO_SHARDS) ? keyIn(1) : "from" + from, program);
    }
}
