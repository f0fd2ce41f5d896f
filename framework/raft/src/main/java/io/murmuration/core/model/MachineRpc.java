package io.murmuration.core.model;

import io.murmuration.core.model.admin.Holders;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Messages between the Machines of a group's replicas. */
public sealed interface MachineRpc extends Rpc {
    /**
     * Reports the chained hash of the outcomes from the start of the current hash epoch up to an index. It is equal on
     * all nodes of the same shape, unless one of them has diverged. It also reports the hash of a state at an index,
     * under a fingerprint of that state's types.
     *
     * @param shape the fingerprint of the sender's reply encoding ({@link Codec#replyShape}); hashes of different
     *     shapes are not comparable
     */
    record OutcomeHash(long index, long shape, long chain) implements MachineRpc {}

    /**
     * Names the long dry run or query that occupies the sender's Machine, so that it does not occupy all other members
     * too. The sender's Election repeats it, and each replaces the previous one.
     *
     * @param command the command's fingerprint, or the result of {@link #subject}
     * @param validNanos how long the report holds
     * @param overdue whether the fold has run so long that its caller should no longer wait
     */
    record StillFolding(String command, long validNanos, boolean overdue) implements MachineRpc {
        public static final StillFolding ENDED = new StillFolding("", 0, false);

        private static final char SEPARATOR = '\n';

        /** Joins a command's fingerprint, which is empty for a query, and the name of its type. */
        public static String subject(String fingerprint, String type) {
            return fingerprint + SEPARATOR + type;
        }

        public String fingerprint() {
            int end = command.indexOf(SEPARATOR);
            return end < 0 ? command : command.substring(0, end);
        }

        /** Empty if the report names none. */
        public String type() {
            int end = command.indexOf(SEPARATOR);
            return end < 0 ? "" : command.substring(end + 1);
        }
    }

    /**
     * Tells the other members how much disk space the sender has for the group's idempotency keys. It replaces the
     * sender's previous report.
     *
     * @param bytes 0 if its table is in the heap
     */
    record KeySpace(long bytes) implements MachineRpc {}

    /**
     * Says what the sender's release of a plain state retains.
     *
     * @param events zero if it has no feed
     * @param asks whether the other members should send theirs
     */
    record Retains(ManagedState.Retention keys, ManagedState.Retention events, boolean asks) implements MachineRpc {}

    /**
     * From the leader's Log: asks a learner for a {@link LogRpc.ReleaseChecked}.
     *
     * @param index the entry that has added it. Earlier states do not matter
     */
    record CheckRelease(long term, long index) implements MachineRpc {}

    /**
     * Names the tables and kinds of the sender's release. It expires unless it is repeated.
     *
     * @param asks whether the other members should send theirs
     */
    record Declares(List<String> relations, boolean asks) implements MachineRpc {}

    /**
     * Tells the leader what the sender's release declares, and which of its indices are stale.
     *
     * @param applied the index of the state that it describes, by which a late report is recognized
     * @param asks whether the other members should send theirs
     * @param indices the ids of the declared indices
     * @param dropping the tables and kinds that the release asks to delete
     * @param outdated the indices that the sender has not maintained, or whose old entries it still has
     * @param mismatched the indices that do not match its rows
     * @param digest its {@link Codec#releaseDigest}, or empty
     */
    record SchemaReport(
            long applied,
            boolean asks,
            List<String> indices,
            List<String> dropping,
            List<String> outdated,
            List<String> mismatched,
            String digest)
            implements MachineRpc {}

    /**
     * Asks a member's Machine to take the next step of a purge, and is repeated until that ends. It is sent only after
     * an entry of the purge is committed.
     *
     * @param journal false to delete the replica's old data, and afterwards true to rewrite the node's journal
     * @param index the data that was deleted up to here must go
     * @param floor all members have applied this index, so none needs the log before it
     */
    record PurgeWanted(UUID purge, boolean journal, long index, long floor) implements MachineRpc {}

    /**
     * Answers a {@link PurgeWanted}.
     *
     * @param activity what the member is doing, or why it has failed; empty once it is done
     * @param members the voters and learners at its applied index
     */
    record PurgeReport(
            UUID purge,
            boolean journal,
            String activity,
            boolean failed,
            long applied,
            List<Peer> members,
            Holders holders)
            implements MachineRpc {}

    /**
     * Asks a member for the hash of its whole state at an index. Sent to the member's Gateway, and repeated until the
     * comparison ends. Only a node that has answered {@link #probe} with a {@link HashReport} can read it.
     *
     * @param attempt counts the indices that the comparison has tried; a higher attempt replaces the lower ones
     * @param pause whether to stop folding while the state is hashed, which a mutable state needs
     * @param leaseMillis how long the request holds unless it is repeated; 0 asks for no hash, only for a report
     */
    record HashWanted(UUID comparison, long attempt, long index, boolean pause, long leaseMillis)
            implements MachineRpc {
        private static final Encoded PROBE = new Encoded(0, "murmuration.verify", new byte[0]);

        /** The first request to a node: a query of no known type. */
        public static ClientRpc.Query probe(UUID comparison) {
            return new ClientRpc.Query(comparison, 0, PROBE, 1);
        }

        /** {@return the request that a message makes, or null if it is neither a probe nor a request for a hash} */
        public static @Nullable HashWanted in(Rpc message) {
            if (message instanceof ClientRpc.Query query && query.query().equals(PROBE)) {
                return new HashWanted(query.gatewayId(), 0, 0, false, 0);
            }
            return message instanceof HashWanted wanted ? wanted : null;
        }
    }

    /**
     * Answers a {@link HashWanted}, and reports its progress.
     *
     * @param stage how far the member is
     * @param detail the hash if the stage is {@code HASHED}, the reason if it is {@code FAILED}, the progress of a
     *     table of entities if it is {@code HASHING}, and otherwise empty
     * @param applied the member's last applied index
     * @param members the nodes of the voters and learners at that index
     */
    record HashReport(UUID comparison, long attempt, Stage stage, String detail, long applied, List<String> members)
            implements MachineRpc {
        public HashReport {
            members = List.copyOf(members);
        }

        /** How far a member is with a request. */
        public enum Stage {
            /** The Gateway has passed the request to the Machine. Such a report has no index and no members. */
            FORWARDED,
            /** The Machine waits for another member's state. */
            NO_STATE,
            /** The Machine has not reached the index, or was asked for none. */
            BEHIND,
            /** The Machine is beyond the index and has not captured its state there. */
            PASSED,
            /** The state was captured at the index. */
            HASHING,
            /** The state is mutable, and was captured without a pause. */
            MUTABLE,
            HASHED,
            FAILED
        }
    }
}
