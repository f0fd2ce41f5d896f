package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupChange;
import io.murmuration.MembersView;
import io.murmuration.Status;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group, reduced to what placement depends on: incarnations, elections, learners, and configurations that are
 * visible before they commit and can be lost.
 */
final class ModelGroup {
    private static final int SILENCE_TICKS = 40;

    /** Members by name, with their incarnations. */
    record Config(SortedMap<String, Integer> voters, SortedMap<String, Integer> learners) {
        static final Config NONE = new Config(new TreeMap<>(), new TreeMap<>());

        boolean has(String node, int incarnation) {
            return votes(node, incarnation) || Objects.equals(learners.get(node), incarnation);
        }

        boolean votes(String node, int incarnation) {
            return Objects.equals(voters.get(node), incarnation);
        }
    }

    /** A replica's data, which outlives its process. */
    static final class Disk {
        final int incarnation;
        final boolean learnsOfRemoval;
        boolean running;
        List<String> createWith = List.of();
        Config config = Config.NONE;
        long last;
        long commit;
        long term;

        @Nullable
        String leader;

        Disk(int incarnation, boolean learnsOfRemoval) {
            this.incarnation = incarnation;
            this.learnsOfRemoval = learnsOfRemoval;
        }
    }

    private record Change(List<String> voters, @Nullable String replaced) {}

    final SortedMap<String, Disk> disks = new TreeMap<>();
    Config config = Config.NONE;

    @Nullable
    Config pending;

    @Nullable
    String leader;

    private final Random random;
    private final List<Consumer<Outcome>> waiters = new ArrayList<>();
    private @Nullable Change change;
    private int silence;
    private int incarnations;
    private long term;
    private long index;

    ModelGroup(Random random) {
        this.random = random;
    }

    boolean exists() {
        return index > 0;
    }

    void start(String node, List<String> createWith) {
        Disk disk = disks.computeIfAbsent(node, name -> new Disk(++incarnations, random.nextBoolean()));
        disk.running = true;
        disk.createWith = createWith;
    }

    void crash(String node) {
        Disk disk = disks.get(node);
        if (disk != null) {
            disk.running = false;
            disk.leader = null;
            disk.createWith = List.of();
            if (disk.last == 0) {
                disks.remove(node);
            }
        }
        if (node.equals(leader)) {
            loseLeader();
        }
    }

    boolean erase(String node, boolean force) {
        Disk disk = Objects.requireNonNull(disks.get(node));
        // A replica knows that it was removed only once that configuration is committed.
        if (!force && disk.last > 0 && (disk.config.has(node, disk.incarnation) || disk.commit < disk.last)) {
            return false;
        }
        assertThat(config.votes(node, disk.incarnation) || (pending != null && pending.votes(node, disk.incarnation)))
                .as("%s erases the replica of a voter", node)
                .isFalse();
        crash(node);
        disks.remove(node);
        return true;
    }

    boolean runs(String node) {
        Disk disk = disks.get(node);
        return disk != null && disk.running;
    }

    /** The voters that still have their data. */
    List<String> intact(Config of) {
        return disks.entrySet().stream()
                .filter(disk -> of.votes(disk.getKey(), disk.getValue().incarnation))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean hasQuorum(Config of) {
        return 2 * intact(of).stream().filter(this::runs).count() > of.voters().size();
    }

    void request(MoveKind kind, List<String> voters, @Nullable String to, Consumer<Outcome> result) {
        if (leader == null) {
            result.accept(Outcome.FAILED);
        } else if (kind == MoveKind.LEADER) {
            boolean possible = to != null && runs(to) && intact(config).contains(to) && pending == null;
            if (possible && !leader.equals(to)) {
                elect(Objects.requireNonNull(to));
            }
            result.accept(possible ? Outcome.DONE : Outcome.FAILED);
        } else {
            Change wanted = kind == MoveKind.REPAIR
                    ? new Change(List.copyOf(config.voters().keySet()), to)
                    : new Change(voters, null);
            if (change != null && !change.equals(wanted)) {
                result.accept(Outcome.FAILED);
                return;
            }
            silence = change == null ? 0 : silence;
            change = wanted;
            waiters.add(result);
        }
    }

    void tick() {
        disks.forEach(this::bootstrap);
        if (!exists()) {
            return;
        }
        if (!hasQuorum(config)) {
            loseLeader();
        } else if (leader == null) {
            List<String> able = intact(config).stream().filter(this::runs).toList();
            elect(able.get(random.nextInt(able.size())));
        } else if (pending != null) {
            commit(pending);
        } else if (change != null) {
            advance(change);
        } else if (!config.voters().containsKey(leader)) {
            loseLeader();
        }
        disks.forEach(this::replicate);
    }

    private void bootstrap(String node, Disk first) {
        List<String> members = first.createWith;
        if (members.isEmpty()
                || !members.get(0).equals(node)
                || !members.stream().allMatch(each -> runs(each) && disk(each).last == 0)) {
            return;
        }
        assertThat(exists()).as("%s bootstraps a second group", node).isFalse();
        config = new Config(new TreeMap<>(), new TreeMap<>());
        index = 1;
        for (String member : members) {
            config.voters().put(member, disk(member).incarnation);
            disk(member).config = config;
            disk(member).last = 1;
        }
    }

    private Disk disk(String node) {
        return Objects.requireNonNull(disks.get(node));
    }

    private void commit(Config next) {
        if (random.nextInt(3) == 0) {
            config = next;
            pending = null;
            index++;
        }
    }

    private void elect(String node) {
        loseLeader();
        leader = node;
        term++;
        index++;
        replicate(node, disk(node));
    }

    private void loseLeader() {
        if (leader != null) {
            disk(leader).leader = null;
        }
        leader = null;
        pending = null;
        end(Outcome.UNKNOWN);
    }

    private void end(Outcome outcome) {
        change = null;
        waiters.forEach(waiter -> waiter.accept(outcome));
        waiters.clear();
    }

    private void advance(Change wanted) {
        SortedMap<String, Integer> voters = new TreeMap<>();
        SortedMap<String, Integer> joining = new TreeMap<>();
        for (String node : wanted.voters()) {
            Integer known = config.voters().get(node);
            if (known != null && !node.equals(wanted.replaced())) {
                voters.put(node, known);
            } else if (runs(node)) {
                voters.put(node, disk(node).incarnation);
                if (!config.votes(node, disk(node).incarnation)) {
                    joining.put(node, disk(node).incarnation);
                }
            }
        }
        Config target = new Config(voters, new TreeMap<>());
        if (voters.size() < wanted.voters().size() || !hasQuorum(target)) {
            if (++silence > SILENCE_TICKS && config.learners().isEmpty()) {
                end(Outcome.FAILED);
            } else if (silence > SILENCE_TICKS) {
                pending = new Config(config.voters(), new TreeMap<>());
            }
        } else if (target.equals(config)) {
            end(Outcome.DONE);
        } else if (!config.learners().entrySet().containsAll(joining.entrySet())) {
            pending = new Config(config.voters(), joining);
        } else if (joining.keySet().stream().allMatch(node -> disk(node).last == index)) {
            pending = target;
        }
    }

    private void replicate(String node, Disk disk) {
        boolean leads = node.equals(leader);
        if (!disk.running || leader == null || (!leads && random.nextInt(3) != 0)) {
            return;
        }
        if (leads || config.has(node, disk.incarnation) || (disk.last > 0 && disk.learnsOfRemoval)) {
            disk.config = leads && pending != null ? pending : config;
            disk.last = leads && pending != null ? index + 1 : index;
            disk.commit = index;
            disk.term = term;
            disk.leader = leader;
        } else if (disk.last == 0) {
            disk.config = config;
        }
    }

    GroupChange view(String node) {
        Disk disk = disk(node);
        return new GroupChange(
                disk.term,
                disk.leader,
                new MembersView(
                        List.copyOf(disk.config.voters().keySet()),
                        List.of(),
                        List.copyOf(disk.config.learners().keySet())));
    }

    Status status(String node) {
        Disk disk = disk(node);
        MembersView members = view(node).members();
        String member = disk.config.votes(node, disk.incarnation) ? "follower" : "learner";
        String role = node.equals(leader) ? "leader" : disk.last == 0 ? "waiting" : member;
        return new Status(
                "group",
                disk.last == 0 ? "" : "id",
                node,
                role,
                disk.term,
                disk.leader,
                disk.last,
                disk.last,
                disk.commit,
                disk.commit,
                0,
                0,
                members.voters(),
                List.of(),
                members.learners(),
                null,
                Map.of(),
                null);
    }
}
