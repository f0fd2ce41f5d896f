package io.murmuration.actor.watch;

import io.murmuration.GroupChange;
import io.murmuration.MembersView;
import io.murmuration.actor.GroupSubscriber;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.Subscriber;
import io.murmuration.actor.WatchMessage;
import io.murmuration.core.apply.Question;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a Gateway's stream subscribers and their pending requests, at most one per stream. It outlives the replica:
 * when the state machine actor restarts, pending requests are resent, so each stream continues where it was. A request
 * may then be answered twice, and the stream discards the duplicate by its number. Not thread-safe.
 */
public final class Subscriptions {
    private final Set<Subscriber> joined = new LinkedHashSet<>();
    private final Map<Subscriber, Question> questions = new LinkedHashMap<>();
    private final Map<GroupSubscriber, Long> groupQuestions = new LinkedHashMap<>();
    private @Nullable Consumer<MachineMessage> machine;
    private @Nullable String closed;

    private long term;
    private @Nullable String leader;
    private @Nullable MembersView members;
    private @Nullable GroupChange current;
    private long version;

    public void on(WatchMessage message) {
        if (message instanceof WatchMessage.Join join) {
            join(join.subscriber());
        } else if (message instanceof WatchMessage.Leave leave) {
            leave(leave.subscriber());
        } else if (message instanceof WatchMessage.Ask ask && joined.contains(ask.subscriber())) {
            questions.put(ask.subscriber(), ask.question());
            pass(ask.question());
        } else if (message instanceof WatchMessage.AskGroup ask && joined.contains(ask.subscriber())) {
            groupQuestions.put(ask.subscriber(), ask.seen());
            tellGroup();
        } else if (message instanceof WatchMessage.MembersAre changed) {
            members = MembersView.of(changed.members());
            groupMayHaveChanged();
        }
    }

    private void join(Subscriber subscriber) {
        if (closed != null) {
            subscriber.closed(closed);
        } else {
            joined.add(subscriber);
        }
    }

    private void leave(Subscriber subscriber) {
        joined.remove(subscriber);
        Question asked = questions.remove(subscriber);
        if (subscriber instanceof GroupSubscriber known) {
            groupQuestions.remove(known);
        }
        if (asked != null && machine != null) {
            machine.accept(new MachineMessage.Unwatch(asked.watcher()));
        }
    }

    private void pass(Question question) {
        if (machine != null) {
            machine.accept(new MachineMessage.Watch(question));
        }
    }

    /** The state machine actor has started or restarted: sends it the pending requests. */
    public void up(Consumer<MachineMessage> next) {
        machine = next;
        questions.values().forEach(this::pass);
    }

    /** The state machine actor has stopped: requests wait for the next one. */
    public void down() {
        machine = null;
        leader = null;
        groupMayHaveChanged();
    }

    public void leaderIs(long inTerm, @Nullable String node) {
        term = inTerm;
        leader = node;
        groupMayHaveChanged();
    }

    /** Closes all current and future subscriptions. */
    public void close(String why) {
        closed = why;
        joined.forEach(subscriber -> subscriber.closed(why));
        joined.clear();
        questions.clear();
        groupQuestions.clear();
    }

    private void groupMayHaveChanged() {
        if (members == null) {
            return;
        }
        GroupChange now = new GroupChange(term, leader, members);
        if (!now.equals(current)) {
            current = now;
            version++;
            tellGroup();
        }
    }

    private void tellGroup() {
        GroupChange change = current;
        if (change != null) {
            groupQuestions.entrySet().removeIf(asked -> {
                boolean changed = asked.getValue() < version;
                if (changed) {
                    asked.getKey().onChange(version, change);
                }
                return changed;
            });
        }
    }
}
