package io.murmuration.testkit.sim.flow;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.model.SimCodec;
import java.time.Duration;
import java.util.function.LongConsumer;

/** A state machine whose folds and queries take simulated time, as a plain state or as entities. */
final class Chores {
    /** A query or a sent command takes this many times less than a caller's command. */
    private static final int LIGHTER = 8;

    private final FlowProfile profile;
    private final LongConsumer spend;

    record Done(int count, int bytes) implements SimCodec.Sized {}

    sealed interface Chore extends Command<Void> {
        String key();
    }

    record Work(String key, long nanos) implements Chore, SimCodec.Heavy {}

    /** Repeats itself every 2 T. Unless the machine is one plain state, it also sends a command. */
    record Tick(String key, String to) implements Chore {}

    record Sent(String key) implements Chore {}

    record Show(String key) implements Query<Integer> {}

    /** @param spend keeps the Machine that runs the current step busy */
    Chores(FlowProfile profile, LongConsumer spend) {
        this.profile = profile;
        this.spend = spend;
    }

    StateMachine<?> machine() {
        return profile.hasEntities() ? entities() : plain();
    }

    ShardedGroup<?> service() {
        ShardSettings settings = ShardSettings.ofShards(profile.shards()).withReplicationFactor(3);
        return profile.hasEntities()
                ? ShardedGroup.of("chores", entities(), settings)
                : ShardedGroup.of("chores", plain(), Chore.class, Chore::key, settings)
                        .routing(Show.class, Show::key);
    }

    private StateMachine<Done> plain() {
        StateMachine.Builder<Done> builder = StateMachine.startingFrom(new Done(0, 0))
                .on(Work.class, (done, work, meta) -> work(done, work))
                .on(Tick.class, (done, tick, meta) -> tick(done, tick))
                .on(Sent.class, (done, sent, meta) -> Applied.of(lightly(done)))
                .answering(Show.class, (done, show) -> lightly(done).count());
        return (profile.shards() > 0 ? builder.emitting(Sent.class) : builder).covering(Chore.class);
    }

    /** Every other command deletes its entity, because a change would be logged as a small delta. */
    private StateMachine<Entities<Done>> entities() {
        return Entities.startingFrom(new Done(0, 0), Chore.class, Chore::key)
                .on(Work.class, (done, work, meta) -> {
                    Applied<Done, Void> worked = work(done, work);
                    return done.count() == 0 ? worked : worked.delete();
                })
                .on(Tick.class, (done, tick, meta) -> tick(done, tick))
                .on(Sent.class, (done, sent, meta) -> Applied.of(lightly(done)))
                .answering(Show.class, Show::key, (done, show) -> lightly(done).count())
                .emitting(Sent.class)
                .build();
    }

    private Applied<Done, Void> work(Done done, Work work) {
        spend.accept(work.nanos() / profile.foldsPerCommand());
        return Applied.of(new Done(done.count() + 1, 2 * profile.weight()));
    }

    private Applied<Done, Void> tick(Done done, Tick tick) {
        Applied<Done, Void> ticked = Applied.of(done).schedule("tick", Duration.ofNanos(2 * FlowProfile.T), tick);
        return profile.shape() == FlowProfile.Shape.PLAIN ? ticked : ticked.emit("sent", new Sent(tick.to()));
    }

    private Done lightly(Done done) {
        spend.accept(profile.foldNanos() / LIGHTER);
        return done;
    }
}
