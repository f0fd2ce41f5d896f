package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.GroupDriver;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.StoreRecord;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * Tells a returning member that its group was deleted, after that group has stopped on this node. A tombstone is the
 * first record of its journal, so nothing is kept in memory for a deleted group.
 */
public final class TombstoneActor {

    /** Part of remote paths. No group can have this name. */
    public static final String NAME = "~tombstones";

    /** Further questions are dropped; their senders repeat them. */
    private static final int READERS_MAX = 8;

    private static final Pattern GROUP_NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final ActorContext<Object> context;
    private final GroupSettings settings;
    private final Predicate<String> runs;
    private final BiFunction<String, String, RemoteSender> groupOn;
    private int readers;

    private record ReaderEnded() {}

    private TombstoneActor(
            ActorContext<Object> context,
            GroupSettings settings,
            Predicate<String> runs,
            BiFunction<String, String, RemoteSender> groupOn) {
        this.context = context;
        this.settings = settings;
        this.runs = runs;
        this.groupOn = groupOn;
    }

    /**
     * The node's one TombstoneActor.
     *
     * @param runs whether a group of a name runs on this node, and so answers for itself
     * @param groupOn the sender to a group on a node, by their names
     */
    public static Behavior<Object> create(
            GroupSettings settings, Predicate<String> runs, BiFunction<String, String, RemoteSender> groupOn) {
        return Behaviors.setup(context -> new TombstoneActor(context, settings, runs, groupOn).running());
    }

    private Behavior<Object> running() {
        return Behaviors.receive(Object.class)
                .onMessage(Wire.class, this::onWire)
                .onMessage(ReaderEnded.class, ended -> {
                    readers--;
                    return Behaviors.same();
                })
                .build();
    }

    private Behavior<Object> onWire(Wire wire) {
        if (wire.body() instanceof NodeRpc.IsDeleted asked
                && readers < READERS_MAX
                && GROUP_NAME.matcher(asked.name()).matches()
                && !runs.test(asked.name())) {
            readers++;
            Question question = new Question(
                    asked.name(), wire, groupOn.apply(asked.name(), wire.from().node()));
            Props props = Props.create(Question.Reader.class, () -> question.new Reader())
                    .withDispatcher(settings.dispatcher());
            context.watchWith(Adapter.toTyped(Adapter.actorOf(context, props)), new ReaderEnded());
        }
        return Behaviors.same();
    }

    private final class Question {
        private final String group;
        private final Wire asked;
        private final RemoteSender back;

        Question(String group, Wire asked, RemoteSender back) {
            this.group = group;
            this.asked = asked;
            this.back = back;
        }

        /** An inner class, because the superclass constructor reads the plugin ids. */
        private final class Reader extends AbstractPersistentActor {
            @Override
            public String persistenceId() {
                return StoreActor.persistenceId(group, settings.node());
            }

            @Override
            public String journalPluginId() {
                return settings.journalPlugin();
            }

            @Override
            public String snapshotPluginId() {
                return settings.snapshotPlugin();
            }

            @Override
            public Recovery recovery() {
                return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, 1);
            }

            @Override
            public Receive createReceiveRecover() {
                return receiveBuilder()
                        .match(StoreRecord.Erased.class, tombstone -> {
                            Wire answer = GroupDriver.replyOfTombstone(tombstone, asked, settings.node());
                            if (answer != null) {
                                back.tell(answer);
                            }
                        })
                        .match(RecoveryCompleted.class, done -> getContext().stop(getSelf()))
                        .matchAny(other -> {})
                        .build();
            }

            @Override
            public Receive createReceive() {
                return receiveBuilder().build();
            }
        }
    }
}
