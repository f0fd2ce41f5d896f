package io.murmuration.actor.replica;

import io.murmuration.actor.MachineActivity;
import io.murmuration.core.model.Members;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups that serve nowhere, because one query or read function has occupied their leader on this node for minutes,
 * and no voter is fit to replace it. The JVM cannot end the function, but one restarted member suffices, and the group
 * has already agreed on one: its leader. Thread-safe.
 */
public final class OccupiedLeaders implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(OccupiedLeaders.class);

    /** After how many election timeouts a read counts as endless on the first voter by name. */
    private static final int ENDLESS_TIMEOUTS = 240;

    /** Each next voter waits this much longer, because one restart frees all groups that have a replica there. */
    private static final int STAGGER_TIMEOUTS = 120;

    /** With fewer, the restart would stop the other groups of these nodes. */
    private static final int VOTERS_MIN = 3;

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
        return occupied.values().stream()
                .filter(watch -> watch.hasReadFor(ENDLESS_TIMEOUTS))
                .findAny()
                .map(Watch::reason);
    }

    /** {@code leadsAlone} says whether the replica leads, and no voter could replace it. */
    Watch watch(String group, String node, MachineActivity machine, Duration timeout, BooleanSupplier leadsAlone) {
        return new Watch(group, node, machine, timeout.toNanos(), leadsAlone);
    }

    /** One replica. Only its Election's thread may call {@link #check}. */
    final class Watch {
        private final String group;
        private final String node;
        private final MachineActivity machine;
        private final long timeoutNanos;
        private final BooleanSupplier leadsAlone;

        private Watch(
                String group, String node, MachineActivity machine, long timeoutNanos, BooleanSupplier leadsAlone) {
            this.group = group;
            this.node = node;
            this.machine = machine;
            this.timeoutNanos = timeoutNanos;
            this.leadsAlone = leadsAlone;
        }

        void check(Members members) {
            if (!hasReadFor(ENDLESS_TIMEOUTS) || !isDue(members) || !leadsAlone.getAsBoolean()) {
                end();
            } else if (occupied.put(group, this) == null) {
                LOG.warn("[{}/{}] this node asks for a restart. {}", group, node, reason());
            }
        }

        void end() {
            occupied.remove(group, this);
        }

        private boolean isDue(Members members) {
            List<String> voters = members.votingNodes().stream().sorted().toList();
            return voters.size() >= VOTERS_MIN
                    && hasReadFor(ENDLESS_TIMEOUTS + STAGGER_TIMEOUTS * voters.indexOf(node));
        }

        private boolean hasReadFor(int timeouts) {
            return machine.ongoingNanos(MachineActivity.Kind.READING) >= timeouts * timeoutNanos;
        }

        private String reason() {
            Duration time = Duration.ofNanos(machine.ongoingNanos(MachineActivity.Kind.READING));
            return "A query or read function has stopped the group " + group + " for " + time.toSeconds()
                    + " s, and no other voter can take over. Stop calling it, and restart this node, which leads the"
                    + " group.";
        }
    }
}
