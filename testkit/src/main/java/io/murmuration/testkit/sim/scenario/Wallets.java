package io.murmuration.testkit.sim.scenario;

import io.murmuration.Delivery;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.model.OlderWorkload;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Defines the built-in machine of entities, which runs as one group or as a sharded service. Balances start at zero and
 * may be negative, so that they add up to zero whenever no money is on its way. A seed chooses its options.
 */
public final class Wallets implements Workload {
    /** The first are ordered differently in UTF-16 and UTF-8, or have timers that only escaping keeps apart. */
    private static final List<String> KEYS = Stream.concat(
                    Stream.of("w", "w/x", "w%2Fx", "\uff21", "\ud83d\udc5b", "k".repeat(Keys.LENGTH_MAX)),
                    IntStream.range(0, 26).mapToObj(number -> "w" + number))
            .toList();

    private static final List<String> TIMERS = List.of("close", "x/close");
    private static final int THROWS_ONE_IN = 16;
    private static final int HUGE_AMOUNT = 97;
    private static final int STORED_EFFECTS_MAX = 3;

    private final boolean sharded;
    private final Alarms alarms;
    private final List<String> keys;
    private final boolean rejects;
    private final int backlog;
    private final int shards;
    private final Duration keyTime;
    private final boolean fewKeys;
    private final boolean refusesKeys;

    /** An entity. Its history is a hash of everything that was folded into it. */
    public record Wallet(long balance, int history) implements TableProfile.FewEntities, Redeployment.SameFolds {
        Wallet plus(long amount, Meta meta) {
            return new Wallet(balance + amount, new SimRandom(31L * history + meta.index()).nextInt());
        }
    }

    /** A command for one wallet. */
    sealed interface Change {
        String wallet();
    }

    /** Sends a credit, unless the wallet is too far in debt. */
    record Pay(String wallet, String to, long amount) implements Change, Command<Wallet> {}

    record Credit(String wallet, long amount) implements Change, Command<Void> {}

    /** No receiver could log it, so its sender must be refused. */
    record HugeCredit(String wallet, long amount) implements Change, Command<Void>, SimCodec.Sized {
        @Override
        public int bytes() {
            return SentCommands.BYTES_MAX + 1;
        }
    }

    /** Deletes the wallet, and sends its balance to the heir. */
    record Close(String wallet, String heir) implements Change, Command<Void> {}

    record CloseLater(String wallet, String timer, int millis, String heir) implements Change, Command<Void> {}

    record Keep(String wallet, String timer) implements Change, Command<Void> {}

    record Notify(String wallet, String about) implements Change, Command<Wallet> {
        boolean isStray() {
            return !wallet.equals(about);
        }
    }

    /** A handler's result, which is refused for ever if its wallet is in another shard. */
    record Notified(String wallet) implements Change, Command<Void> {}

    /** The effect. */
    public record Notice(String about) {}

    sealed interface Question {}

    record Show(String wallet) implements Question, Query<Wallet> {}

    record Browse(String prefix, String from, int limit) implements Question, Query<Page<Wallet>> {}

    /** Chooses the number of wallets and shards, the limits of effects and keys, and whether folds throw. */
    public Wallets(long seed, boolean sharded) {
        SimRandom random = SimRandom.named(seed, "wallets");
        this.sharded = sharded;
        this.alarms = Alarms.ofSeed(seed);
        this.keys = KEYS.subList(0, random.chance(0.2) ? random.nextInt(2, 7) : KEYS.size());
        this.rejects = random.chance(0.6);
        this.backlog = random.chance(0.3) ? 40 : 1_000;
        this.shards = random.nextInt(2, 4);
        boolean expires = random.chance(0.5);
        this.keyTime = expires
                ? Duration.ofMillis(sharded ? random.nextInt(50, 1_000) : random.nextInt(200, 5_000))
                : Duration.ofHours(24);
        // The checks of a sharded service need the history in each reply, which a full table would drop.
        this.fewKeys = !sharded && random.chance(0.4);
        this.refusesKeys = expires && fewKeys && random.nextBoolean();
    }

    public StateMachine<Entities<Wallet>> machine() {
        EntityBuilder<Wallet> builder = Entities.startingFrom(new Wallet(0, 0), Change.class, Change::wallet)
                .on(Pay.class, this::pay)
                .on(Credit.class, (wallet, credit, meta) -> Applied.of(wallet.plus(credit.amount(), meta)))
                .on(HugeCredit.class, (wallet, credit, meta) -> Applied.of(wallet.plus(credit.amount(), meta)))
                .on(Close.class, (wallet, close, meta) -> close(wallet, close))
                .on(
                        CloseLater.class,
                        (wallet, later, meta) -> alarms.schedule(
                                Applied.of(wallet.plus(0, meta)),
                                later.timer(),
                                later.millis(),
                                new Close(later.wallet(), later.heir()),
                                meta))
                .on(Keep.class, (wallet, keep, meta) -> Applied.of(wallet).cancel(keep.timer()))
                .on(
                        Notify.class,
                        (wallet, notify, meta) -> Applied.of(wallet, wallet)
                                .emit(notify.isStray() ? "stray" : "notices", new Notice(notify.about())))
                .on(Notified.class, (wallet, notified, meta) -> Applied.of(wallet.plus(0, meta)))
                .answering(Show.class, Show::wallet, (wallet, show) -> wallet)
                .paging(
                        Browse.class,
                        browse -> KeyRange.withPrefix(browse.prefix())
                                .continuingAt(Optional.of(browse.from()))
                                .limitedTo(browse.limit()),
                        (page, browse) -> page)
                .emitting(Credit.class)
                .emitting(HugeCredit.class)
                .emitting(Notice.class)
                .limitingEffects(backlog, 64L << 20)
                .retainingKeys(keyTime);
        if (fewKeys) {
            builder.retainingKeys(keyTime, 4_096);
        }
        if (refusesKeys) {
            builder.refusingKeysWhenFull();
        }
        return (rejects ? builder.rejectingOnException() : builder).build(Question.class);
    }

    private Applied<Wallet, Wallet> pay(Wallet wallet, Pay pay, Meta meta) {
        Wallet next = wallet.plus(-pay.amount(), meta);
        if (rejects && Math.floorMod(next.history(), THROWS_ONE_IN) == 0) {
            throw new IllegalStateException("a planted bug");
        }
        Change credit = sharded && pay.amount() >= HUGE_AMOUNT
                ? new HugeCredit(pay.to(), pay.amount())
                : new Credit(pay.to(), pay.amount());
        return next.balance() < -150
                ? Applied.rejected(wallet, "The wallet has only " + wallet.balance() + ".")
                : Applied.of(next, next).emit(pay.to(), credit);
    }

    private static Applied<Wallet, Void> close(Wallet wallet, Close close) {
        Applied<Wallet, Void> closed = Applied.of(wallet).delete().cancel(TIMERS.get(0));
        return wallet.balance() == 0 ? closed : closed.emit(close.heir(), new Credit(close.heir(), wallet.balance()));
    }

    /** A page must come from all shards, although its query has a routing key. */
    public ShardedGroup<Entities<Wallet>> service() {
        return ShardedGroup.of(
                        "wallets", machine(), ShardSettings.ofShards(shards).withReplicationFactor(3))
                .routing(Browse.class, Browse::from)
                .handling(Notice.class, Wallets::handle);
    }

    public static CompletionStage<?> handle(Notice notice, Delivery delivery) {
        return CompletableFuture.completedFuture(new Notified(notice.about()));
    }

    /** {@return whether no money was created or lost} */
    public static boolean conserveMoney(List<Entities<Wallet>> tables) {
        return tables.stream()
                        .flatMap(table -> table.page(KeyRange.all()).entries().stream())
                        .mapToLong(entry -> entry.entity().balance())
                        .sum()
                == 0;
    }

    /** {@return whether each wallet is in the shard of its key} */
    public boolean areInTheirShards(List<Entities<Wallet>> tables) {
        ShardedGroup<?> service = service();
        return IntStream.range(0, tables.size())
                .allMatch(shard -> tables.get(shard).page(KeyRange.all()).entries().stream()
                        .allMatch(entry -> service.shardOf(entry.key()) == shard));
    }

    /** Gives a third of the commands an idempotency key. */
    public static @Nullable String key(RandomGenerator random, Command<?> command) {
        return random.nextInt(3) == 0 ? "k" + random.nextInt(1_000_000_000) : null;
    }

    /** The workload of a single group. */
    public OlderWorkload workload() {
        return new OlderWorkload(this, FeatureLevel.PENDING_WORK, this::stored);
    }

    private Command<?> stored(RandomGenerator random, int number) {
        if (number < STORED_EFFECTS_MAX) {
            return rejects
                    ? new Notify(keys.getFirst(), keys.getFirst())
                    : new Pay(wallet(random), wallet(random), random.nextInt(1, 100));
        }
        return random.nextInt(4) == 0
                ? new CloseLater(
                        wallet(random),
                        random.nextBoolean() ? TIMERS.getFirst() : TIMERS.getLast(),
                        random.nextInt(3_000),
                        wallet(random))
                : new Credit(wallet(random), random.nextInt(100));
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        String wallet = !sharded && random.nextInt(50) == 0 ? "" : wallet(random);
        String timer = TIMERS.get(random.nextInt(TIMERS.size()));
        return switch (random.nextInt(10)) {
            case 0, 1 -> new Close(wallet, wallet(random));
            case 2 -> new CloseLater(wallet, timer, random.nextInt(random.nextBoolean() ? 100 : 3_000), wallet(random));
            case 3 -> new Keep(wallet, timer);
            case 4 -> new Notify(wallet, random.nextInt(8) == 0 ? wallet(random) : wallet);
            default -> new Pay(wallet, wallet(random), random.nextInt(1, 100));
        };
    }

    @Override
    public @Nullable Query<?> query(RandomGenerator random, int caller) {
        return switch (random.nextInt(3)) {
            case 0 -> new Show(wallet(random));
            case 1 -> new Browse(random.nextBoolean() ? "" : "w1", wallet(random), random.nextInt(1, 12));
            default -> null;
        };
    }

    private String wallet(RandomGenerator random) {
        return keys.get(random.nextInt(keys.size()));
    }
}
