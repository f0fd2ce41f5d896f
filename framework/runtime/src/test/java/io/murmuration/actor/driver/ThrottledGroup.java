package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.election.Rig;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LostTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Three election drivers in virtual time, whose processes can be throttled. Their logs stay empty. */
final class ThrottledGroup {
    private static final long MILLI = 1_000_000;

    final List<Node> nodes;
    private final SplittableRandom random;
    private long millis;

    ThrottledGroup(long seed) {
        random = new SplittableRandom(seed);
        nodes = Rig.THREE.voters().stream().map(Node::new).toList();
        nodes.forEach(node -> node.driver.start());
        run(5_000);
    }

    void run(long duration) {
        for (long end = millis + duration; millis < end; millis += 5) {
            nodes.forEach(Node::step);
        }
    }

    long term() {
        return nodes.stream()
                .mapToLong(node -> node.core.view(node.nanos()).term())
                .max()
                .orElseThrow();
    }

    List<Node> leaders() {
        return nodes.stream()
                .filter(node -> !node.dead && node.core.view(node.nanos()).role() == Role.LEADER)
                .toList();
    }

    final class Node implements ReplicaHost, ElectionDriver.FailureDetector {
        /** The mean length of the pauses between runs of 100 ms, or 0. */
        long pauseMillis;

        boolean dead;
        private final Peer self;
        private final Election core;
        private final ElectionDriver driver;
        private final Queue<ElectionMessage> mailbox = new ArrayDeque<>();
        private long wakeAt = Deadline.NEVER;
        private long resumesAt;

        Node(Peer self) {
            this.self = self;
            core = new Election(self, ElectionSettings.of(Rig.T), Ballot.NONE, random.split());
            driver = new ElectionDriver(
                    new ReplicaId("g", Rig.GATEWAY_ID, self),
                    core,
                    Recovered.NOTHING,
                    Rig.T,
                    this,
                    this,
                    new LostTime());
        }

        private void step() {
            if (pauseMillis > 0 && millis >= resumesAt + 100) {
                resumesAt = millis + pauseMillis / 2 + random.nextLong(pauseMillis);
            }
            if (dead || millis < resumesAt) {
                return;
            }
            if (Deadline.due(wakeAt, nanos())) {
                wakeAt = Deadline.NEVER;
                driver.receive(new ElectionMessage.Wake());
            }
            while (!mailbox.isEmpty()) {
                driver.receive(mailbox.remove());
            }
        }

        @Override
        public long nanos() {
            return millis * MILLI;
        }

        @Override
        public long millis() {
            return millis;
        }

        @Override
        public void startTimer(long deadline) {
            wakeAt = deadline;
        }

        @Override
        public void send(Endpoint endpoint, String to, Wire wire) {
            nodes.stream().filter(node -> node.self.node().equals(to)).forEach(node -> node.toElection(wire));
        }

        @Override
        public Logger log() {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public void toElection(ElectionMessage message) {
            mailbox.add(message);
        }

        @Override
        public void toLog(LogMessage message) {
            if (message instanceof LogMessage.Fence fence) {
                toElection(new ElectionMessage.Fenced(fence.term(), fence.attempt(), EntryId.NONE, Rig.THREE, true));
            } else if (message instanceof LogMessage.HealthProbe) {
                toElection(new ElectionMessage.LogHealth(EntryId.NONE, 0, 0, false, 0, 0, false));
            }
        }

        @Override
        public void toMachine(MachineMessage message) {
            toElection(new ElectionMessage.MachineHealth(0));
        }

        @Override
        public void toStore(StoreMessage message) {
            StoreMessage.Write write = (StoreMessage.Write) message;
            toElection(new StoreMessage.Written(write.owner(), write.sequence()));
        }

        @Override
        public void drain() {
            toElection(new ElectionMessage.Drained());
        }

        @Override
        public void toSnapshots(SnapshotsMessage message) {}

        @Override
        public void toGateway(GatewayMessage message) {}

        @Override
        public void toGroup(GroupMessage message) {}

        @Override
        public void watchProcesses(List<String> others) {}

        @Override
        public void relyOn(List<String> others) {}
    }
}
