package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.HandOverStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An action that {@link Election} has decided. Its shell performs the effects in the order given. */
public sealed interface Effect {
    /**
     * Dispatches this effect to the matching method of the port.
     *
     * @param port performs the effect
     */
    void to(Port port);

    /**
     * Send a message to another node's Election. It may be lost.
     *
     * @param node the node's name
     * @param message the message
     */
    record Send(String node, ElectionRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.send(node, message);
        }
    }

    /**
     * Answer a read to the Gateway that requested it. The answer may be lost.
     *
     * @param node the Gateway's node, which may be this one
     * @param message the answer
     */
    record Answer(String node, ClientRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.answer(node, message);
        }
    }

    /**
     * Persist the term and vote, then call {@link Election#written}.
     *
     * @param sequence the sequence number of this write
     * @param ballot term and vote
     */
    record Persist(long sequence, Ballot ballot) implements Effect {
        @Override
        public void to(Port port) {
            port.persist(sequence, ballot);
        }
    }

    /**
     * Ask Log to acknowledge nothing below this term, then call {@link Election#fenced} with its answer (F3).
     *
     * @param term a durable term
     * @param attempt the sequence number of this fence request
     */
    record Fence(long term, long attempt) implements Effect {
        @Override
        public void to(Port port) {
            port.fence(term, attempt);
        }
    }

    /**
     * Tell Log to lead.
     *
     * @param term the term that was won
     */
    record Lead(long term) implements Effect {
        @Override
        public void to(Port port) {
            port.lead(term);
        }
    }

    /**
     * Tell Log which node leads.
     *
     * @param term the term
     * @param leader the node that leads it
     */
    record Follow(long term, String leader) implements Effect {
        @Override
        public void to(Port port) {
            port.follow(term, leader);
        }
    }

    /**
     * Tell Log to stop leading.
     *
     * @param term the term that was led
     */
    record Resign(long term) implements Effect {
        @Override
        public void to(Port port) {
            port.resign(term);
        }
    }

    /**
     * Tell this node's Gateway the last known leader.
     *
     * @param term the term
     * @param leader the node that leads it, or null if none is known
     */
    record LeaderIs(long term, @Nullable String leader) implements Effect {
        @Override
        public void to(Port port) {
            port.leaderIs(term, leader);
        }
    }

    /** Send a health probe to this node's Log, then call {@link Election#logPulse} with its answer. */
    record AskLogPulse() implements Effect {
        @Override
        public void to(Port port) {
            port.askLogPulse();
        }
    }

    /** Send a health probe to this node's Machine, then call {@link Election#machinePulse} with its answer. */
    record AskMachinePulse() implements Effect {
        @Override
        public void to(Port port) {
            port.askMachinePulse();
        }
    }

    /** Call {@link Election#drained} after handling all messages that are now in the mailbox. */
    record Drain() implements Effect {
        @Override
        public void to(Port port) {
            port.drain();
        }
    }

    /**
     * Log a change of role or term.
     *
     * @param role the new role
     * @param term the new term
     * @param why the reason, for operators
     */
    record Became(Role role, long term, String why) implements Effect {
        @Override
        public void to(Port port) {
            port.became(role, term, why);
        }
    }

    /**
     * Send a step of a leadership transfer to this node's Log.
     *
     * @param term the term that this node leads
     * @param step the step
     */
    record HandOver(long term, HandOverStep step) implements Effect {
        @Override
        public void to(Port port) {
            port.handOver(term, step);
        }
    }

    /** Shutdown need not wait any longer: this node does not lead, or no successor is available. */
    record Relieved() implements Effect {
        @Override
        public void to(Port port) {
            port.relieved();
        }
    }

    /**
     * The group has become quiescent. Call {@link Election#silent} as soon as one of these nodes falls silent.
     *
     * @param nodes the nodes to monitor; empty if the group is active again
     */
    record Doze(List<String> nodes) implements Effect {
        /** Copies the list. */
        public Doze {
            nodes = List.copyOf(nodes);
        }

        @Override
        public void to(Port port) {
            port.doze(nodes);
        }
    }

    /**
     * Log a warning that an operator can act on.
     *
     * @param what the warning, in full sentences
     */
    record Warn(String what) implements Effect {
        @Override
        public void to(Port port) {
            port.warn(what);
        }
    }

    /** Performs effects: one method for each. */
    interface Port {
        void send(String node, ElectionRpc message);

        void answer(String node, ClientRpc message);

        void persist(long sequence, Ballot ballot);

        void fence(long term, long attempt);

        void lead(long term);

        void follow(long term, String leader);

        void resign(long term);

        void leaderIs(long term, @Nullable String leader);

        void askLogPulse();

        void askMachinePulse();

        void drain();

        void became(Role role, long term, String why);

        void handOver(long term, HandOverStep step);

        void relieved();

        void doze(List<String> nodes);

        void warn(String what);
    }
}
