package io.murmuration.testkit;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.Request;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardMachine;
import io.murmuration.testkit.StateMachineTestKit.Then;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Tests a sharded service as plain Java, with a {@link StateMachineTestKit} for each shard. Commands and queries go to
 * the shard of their key. A sent command stays pending until the test delivers it. Immutable.
 *
 * @param <S> the type of one shard's state
 */
public final class ShardedTestKit<S> {
    /** Commands that keep sending each other would never end. */
    private static final int DELIVERIES_MAX = 200;

    private final ShardedGroup<S> service;
    private final List<StateMachineTestKit<S>> shards;

    private record Sent(int sender, String effectKey, Command<?> command) {}

    private ShardedTestKit(ShardedGroup<S> service, List<StateMachineTestKit<S>> shards) {
        this.service = service;
        this.shards = shards;
    }

    static <S> ShardedTestKit<S> of(ShardedGroup<S> service) {
        StateMachineTestKit<S> empty =
                StateMachineTestKit.of(KitEntities.shardOf(service)).encodingLike(ShardMachine.of(service));
        return new ShardedTestKit<>(
                service,
                IntStream.range(0, service.shards())
                        .mapToObj(shard -> empty.inGroup(KitEntities.groupOf(shard), KitEntities.sentBy(service)))
                        .toList());
    }

    /**
     * Applies commands that must succeed. What they send stays pending.
     *
     * @param commands the commands, in order
     * @return the kit after them
     * @throws IllegalArgumentException if a command has no key
     */
    public ShardedTestKit<S> given(Command<?>... commands) {
        ShardedTestKit<S> kit = this;
        for (Command<?> command : commands) {
            kit = kit.on(service.shardOf(command), shard -> shard.given(command));
        }
        return kit;
    }

    /**
     * Applies a caller's command on the shard of its key.
     *
     * @param command the command
     * @param checks asserts its outcome on that shard
     * @param <R> the type of the reply
     * @return the kit after it
     * @throws IllegalArgumentException if the command has no key
     */
    public <R> ShardedTestKit<S> when(Command<R> command, Consumer<Then<S, R>> checks) {
        return on(service.shardOf(command), shard -> {
            Then<S, R> then = shard.when(command);
            checks.accept(then);
            return then.and();
        });
    }

    /**
     * Delivers a command that a fold has sent. It fails the test if none is pending that is equal and the first of its
     * effect key, or if the target's fold throws.
     *
     * @param sent the command
     * @param checks asserts its outcome on the target
     * @param <R> the type of the reply
     * @return the kit after it
     */
    public <R> ShardedTestKit<S> whenDelivered(Command<R> sent, Consumer<Then<S, R>> checks) {
        List<Sent> all = sent();
        Sent next = all.stream()
                .filter(each -> Request.unwrap(each.command()).equals(sent) && isFirstOfItsKey(each))
                .findFirst()
                .orElseThrow(() -> new AssertionError(sent
                        + (pending().contains(sent)
                                ? " must wait for an earlier effect with its key."
                                : " was not sent, or is delivered already. Pending: " + pending() + ".")));
        return deliver(next, checks);
    }

    /**
     * Delivers the sent commands, and those that they send, until none is left that can be delivered. It fails the test
     * if a fold throws, or after 200 deliveries.
     *
     * @return the kit after them
     */
    public ShardedTestKit<S> deliverAll() {
        ShardedTestKit<S> kit = this;
        for (int deliveries = 0; ; deliveries++) {
            Sent next =
                    kit.sent().stream().filter(kit::isFirstOfItsKey).findFirst().orElse(null);
            if (next == null) {
                return kit;
            }
            if (deliveries == DELIVERIES_MAX) {
                throw new AssertionError("After " + DELIVERIES_MAX + " deliveries, " + next.command()
                        + " is still pending. End the chain, or deliver single commands with whenDelivered.");
            }
            kit = kit.deliver(next, then -> {});
        }
    }

    @SuppressWarnings("unchecked") // the outcome of a request is that of its command
    private <R> ShardedTestKit<S> deliver(Sent sent, Consumer<Then<S, R>> checks) {
        Command<R> command = (Command<R>) sent.command();
        return on(sent.sender(), shard -> shard.completed(sent.effectKey()).and())
                .on(service.shardOf(command), shard -> {
                    Then<S, R> then = shard.received(command).thenFolded();
                    checks.accept(sent.command() instanceof Request<?> ? then : then.thenNotRefused());
                    return then.and();
                });
    }

    private boolean isFirstOfItsKey(Sent sent) {
        return shards.get(sent.sender()).effects().stream()
                .filter(effect -> effect.key().equals(sent.effectKey()))
                .limit(1)
                .anyMatch(first -> first.value().equals(sent.command()));
    }

    /**
     * Lets time pass on all shards, which fires their timers.
     *
     * @param passed the time
     * @return the kit afterwards
     */
    public ShardedTestKit<S> passing(Duration passed) {
        return checked(shards.stream().map(shard -> shard.passing(passed)).toList());
    }

    /**
     * Takes any other step on one shard, such as the delivery of an effect or a command with an idempotency key.
     *
     * @param key a key of that shard
     * @param step returns the shard's kit after the step
     * @return the kit afterwards
     */
    public ShardedTestKit<S> onShardOf(String key, UnaryOperator<StateMachineTestKit<S>> step) {
        return on(service.shardOf(key), step);
    }

    /**
     * Runs a query on the shard of its key, or reads a page from the entities of all shards.
     *
     * @param query the query
     * @param <R> the type of the answer
     * @return the answer
     * @throws IllegalArgumentException if the query has no key, and reads no page
     */
    public <R> R answer(Query<R> query) {
        if (PageQuery.of(service.machine(), query) != null) {
            return shards.get(0).answerIn(KitEntities.union(states()), query);
        }
        return shards.get(service.shardOf(query)).whenAsked(query).answer();
    }

    /** {@return the state of each shard, by its number} */
    public List<S> states() {
        return shards.stream().map(StateMachineTestKit::state).toList();
    }

    /** {@return the sent and requested commands, and the answers, that are not delivered yet} */
    public List<Command<?>> pending() {
        return sent().stream()
                .<Command<?>>map(sent -> (Command<?>) Request.unwrap(sent.command()))
                .toList();
    }

    /**
     * Gives the commands of all later {@code given} and {@code when} steps a
     * {@link io.murmuration.machine.Meta#caller}. As in a group, timers and sent commands have none.
     *
     * @param name 1 to 256 characters of valid Unicode
     * @return a kit with that caller
     * @throws IllegalArgumentException if the name is invalid
     */
    public ShardedTestKit<S> asCaller(String name) {
        return checked(shards.stream().map(shard -> shard.asCaller(name)).toList());
    }

    /** {@return a kit whose later commands have no caller} */
    public ShardedTestKit<S> withoutCaller() {
        return checked(shards.stream().map(StateMachineTestKit::withoutCaller).toList());
    }

    private List<Sent> sent() {
        List<Sent> all = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            for (PendingEffect effect : shards.get(shard).effects()) {
                if (effect.value() instanceof Command<?> command
                        && service.sentCommands().stream().anyMatch(type -> type.isInstance(command))) {
                    all.add(new Sent(shard, effect.key(), command));
                }
            }
        }
        return all;
    }

    private ShardedTestKit<S> on(int shard, UnaryOperator<StateMachineTestKit<S>> step) {
        List<StateMachineTestKit<S>> next = new ArrayList<>(shards);
        next.set(shard, step.apply(shards.get(shard)));
        return checked(next);
    }

    private ShardedTestKit<S> checked(List<StateMachineTestKit<S>> next) {
        ShardedTestKit<S> kit = new ShardedTestKit<>(service, List.copyOf(next));
        for (Command<?> command : kit.pending()) {
            try {
                var _ = service.shardOf(command);
            } catch (RuntimeException noKey) {
                throw new AssertionError(
                        "A fold has sent " + command + ", which has no key. In a service, that fold throws " + noKey,
                        noKey);
            }
        }
        return kit;
    }
}
