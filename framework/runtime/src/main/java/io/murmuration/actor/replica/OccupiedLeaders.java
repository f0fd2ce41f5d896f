package io.murmuration.actor.replica;

import io.murmuration.actor.MachineActivity;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The groups that serve nowhere, because one query or read function has occupied their leader on this node for minutes,
 * and no voter is fit to replace it. The JVM cannot end the function, but one restarted member suffices, and the group
 * has already agreed on one: its leader. Thread-safe.
 */
public final class OccupiedLeaders implements Extension {
    /** After how many election timeouts a read counts as endless. */
    private static final int ENDLESS_TIMEOUTS = 240;

    private static final ExtensionId<OccupiedLeaders> ID = new ExtensionId<>() {
        @Override
        public OccupiedLeaders createExtension(ActorSystem<?> system) {
            return new OccupiedLeaders();
        }
    };

    private final Map<String, Watch> occupied = new ConcurrentHashMap<>();

    public static OccupiedLeaders of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** Why this node should restart, or empty. */
    public Optional<String> restartReason() {
        return occupied.values().stream().filter(Watch::isOccupied).findAny().map(Watch::reason);
    }

    /** {@code leadsAlone} says whether the replica leads, and no voter could replace it. */
    Watch watch(String group, MachineActivity machine, Duration electionTimeout, BooleanSupplier leadsAlone) {
        return new Watch(group, machine, electionTimeout.multipliedBy(ENDLESS_TIMEOUTS), leadsAlone);
    }

    /** One replica. Only its Election's thread may call {@link #check}. */
    final class Watch {
        private final String group;
        private final MachineActivity machine;
        private final Duration limit;
        private final BooleanSupplier leadsAlone;

        private Watch(String group, MachineActivity machine, Duration limit, BooleanSupplier leadsAlone) {
            this.group = group;
            this.machine = machine;
            this.limit = limit;
            this.leadsAlone = leadsAlone;
        }

        void check() {
            if (isOccupied() && leadsAlone.getAsBoolean()) {
                occupied.put(group, this);
            } else {
                end();
            }
        }

        void end() {
            occupied.remove(group, this);
        }

        private boolean isOccupied() {
            return machine.ongoingNanos(MachineActivity.Kind.READING) >= limit.toNanos();
        }

        private String reason() {
            return "A query or read function has stopped the group " + group + " for over " + limit.toSeconds()
                    + " s, and no other voter can take over. Stop sending it, and restart this node, which leads the"
                    + " group. murmuration explain names the query.";
        }
    }
}
