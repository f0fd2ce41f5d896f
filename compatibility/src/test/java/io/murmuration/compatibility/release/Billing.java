package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.GroupClient;
import io.murmuration.PendingWork;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The machine of the released holds, undos and wall-clock timers. Its names are stored, so never change them. */
final class Billing {
    static final String SERVICE = "billing";
    static final int SHARDS = 2;

    /** Receives the sent commands. All other accounts are in the other shard. */
    static final String PAYEE = "globex/payee";

    static final List<String> ACCOUNTS = List.of("acme/ann", "acme/bob", "acme/cy", PAYEE);

    record Account(List<String> notes) {}

    sealed interface Change {
        String account();
    }

    record Note(String account, String text) implements Change, Command<Integer> {}

    /** Each of these ends in a {@link Note} with the text. */
    enum Way {
        /** An effect that is the same when it is repeated. */
        EFFECT,
        /** An effect that differs when it is repeated, so that it waits for a decision after an undo. */
        UNIQUE_EFFECT,
        SEND,
        /** A wall-clock timer that sends. */
        SEND_LATER
    }

    record Act(String account, Way way, String text) implements Change, Command<Void> {}

    /** Acts with a timer that is due at once. */
    record Defer(String account, Act act) implements Change, Command<Void> {}

    record NoteAt(String account, String text, Instant time) implements Change, Command<Void> {}

    record Charge(Note result, String reference) {}

    record Read(String account) implements Query<Account> {}

    private Billing() {}

    /** {@code receiver} gets the text of each delivered effect. */
    static ShardedGroup<Entities<Account>> service(Consumer<String> receiver) {
        return ShardedGroup.of(SERVICE, machine(), new ShardSettings(SHARDS, 1)).handling(Charge.class, (charge, _) -> {
            receiver.accept(charge.result.text);
            return CompletableFuture.completedFuture(charge.result);
        });
    }

    static List<String> shards() {
        return IntStream.range(0, SHARDS).mapToObj(service(_ -> {})::groupName).toList();
    }

    /** The notes of all accounts. */
    static List<String> notesOf(GroupClient client) {
        return ACCOUNTS.stream()
                .flatMap(account -> join(client.query(new Read(account))).notes.stream())
                .toList();
    }

    static List<PendingWork.Timer> timersOf(SingleNode node) {
        return workOf(node)
                .flatMap(work -> join(work.timers(null, PendingWork.PAGE_MAX)).items().stream())
                .toList();
    }

    static List<PendingWork.Effect> effectsOf(SingleNode node) {
        return workOf(node)
                .flatMap(work -> join(work.effects(null, PendingWork.PAGE_MAX)).items().stream())
                .toList();
    }

    private static Stream<PendingWork> workOf(SingleNode node) {
        return shards().stream()
                .map(shard -> node.cluster.replicas(shard).getFirst().admin().pendingWork());
    }

    private static StateMachine<Entities<Account>> machine() {
        return Entities.startingFrom(new Account(List.of()), Change.class, Change::account)
                .partitionedAt('/')
                .on(
                        Note.class,
                        (account, note, _) -> Applied.of(
                                new Account(Stream.concat(account.notes.stream(), Stream.of(note.text))
                                        .toList()),
                                account.notes.size()))
                .on(Act.class, Billing::act)
                .on(
                        Defer.class,
                        (account, defer, _) -> Applied.of(account).schedule(defer.act.text, Duration.ZERO, defer.act))
                .on(
                        NoteAt.class,
                        (account, at, _) ->
                                Applied.of(account).scheduleAt(at.text, at.time, new Note(at.account, at.text)))
                .answering(Read.class, Read::account, (account, _) -> account)
                .emitting(Charge.class)
                .emitting(Note.class)
                .build();
    }

    private static Applied<Account, Void> act(Account account, Act act, Meta meta) {
        Applied<Account, Void> same = Applied.of(account);
        Note note = new Note(act.account, act.text);
        return switch (act.way) {
            case EFFECT -> same.emit(act.text, new Charge(note, ""));
            case UNIQUE_EFFECT -> same.emit(act.text, new Charge(note, meta.id().toString()));
            case SEND -> same.emit(act.text, new Note(PAYEE, act.text));
            case SEND_LATER ->
                same.scheduleAt(act.text, meta.clock().plusSeconds(2), new Act(act.account, Way.SEND, act.text));
        };
    }
}
