package io.murmuration.actor.format;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import java.util.List;
import java.util.UUID;

/**
 * The binary formats of the values that messages and stored records share. A change here requires a new version of
 * every format that uses the value.
 */
final class ModelFormat {
    /** The bits of the octet that follows the feature level. */
    private static final int DELETED = 1;

    private static final int HAS_PREDECESSORS = 2;
    private static final int HAS_MACHINE_VERSION = 4;

    // The flags of predecessors.
    private static final int SUPERSEDED = 1;
    private static final int HAS_FORKS = 2;

    private ModelFormat() {}

    static void write(BinaryOutput out, EntryId id) {
        out.number(id.index());
        out.number(id.term());
    }

    static EntryId entryId(BinaryInput in) {
        return new EntryId(in.number(), in.number());
    }

    static void write(BinaryOutput out, Peer peer) {
        out.text(peer.node());
        out.uuid(peer.incarnation());
    }

    static Peer peer(BinaryInput in) {
        return new Peer(in.text(), in.uuid());
    }

    /** Writes a configuration without its completed admin requests. */
    static void write(BinaryOutput out, Members members) {
        out.list(members.voters(), ModelFormat::write);
        out.list(members.outgoing(), ModelFormat::write);
        out.list(members.learners(), ModelFormat::write);
    }

    static Members members(BinaryInput in) {
        return new Members(in.list(ModelFormat::peer), in.list(ModelFormat::peer), in.list(ModelFormat::peer));
    }

    /** Writes a configuration with its completed admin requests, for logs and snapshots. */
    static void writeAll(BinaryOutput out, Members members) {
        write(out, members);
        out.list(members.orders(), ModelFormat::write);
    }

    static Members allOfMembers(BinaryInput in) {
        return new Members(
                in.list(ModelFormat::peer),
                in.list(ModelFormat::peer),
                in.list(ModelFormat::peer),
                in.list(ModelFormat::orderId));
    }

    static boolean hasFeatureLevel(Members members) {
        return members.featureLevel() != FeatureLevel.BASE;
    }

    /** Appends the feature level if there is one. The enclosing format tells the reader whether it follows. */
    static void writeWithLevel(BinaryOutput out, Members members) {
        writeAll(out, members);
        if (hasFeatureLevel(members)) {
            out.number(members.featureLevel());
        }
        if (members.featureLevel() >= FeatureLevel.LINEAGE) {
            boolean succeeds = !members.predecessors().equals(Predecessors.NONE);
            boolean versioned = members.machineVersion() > 0;
            out.octet((members.deleted() ? DELETED : 0)
                    | (succeeds ? HAS_PREDECESSORS : 0)
                    | (versioned ? HAS_MACHINE_VERSION : 0));
            if (succeeds) {
                write(out, members.predecessors());
            }
            if (versioned) {
                out.number(members.machineVersion());
            }
        }
    }

    static Members membersWithLevel(BinaryInput in, boolean levelFollows) {
        Members members = allOfMembers(in);
        if (!levelFollows) {
            return members;
        }
        Members activated = members.withFeatureLevel(featureLevel(in));
        int flags = activated.featureLevel() >= FeatureLevel.LINEAGE ? in.octet() : 0;
        int ofLevel = activated.featureLevel() >= FeatureLevel.MANAGED_STATE ? HAS_MACHINE_VERSION : 0;
        if (flags > (DELETED | HAS_PREDECESSORS | ofLevel)) {
            throw new MalformedException("The flags " + flags + " of a configuration are unknown.");
        }
        Members continued = (flags & HAS_PREDECESSORS) == 0 ? activated : activated.withPredecessors(predecessors(in));
        Members versioned = (flags & HAS_MACHINE_VERSION) == 0
                ? continued
                : continued.withMachineVersion(Math.toIntExact(in.number()));
        return (flags & DELETED) == 0 ? versioned : versioned.asDeleted();
    }

    static int featureLevel(BinaryInput in) {
        long level = in.number();
        if (level <= FeatureLevel.BASE || level > FeatureLevel.LATEST) {
            throw new MalformedException("The group has activated feature level " + level + ", but this build of"
                    + " Murmuration supports levels up to " + FeatureLevel.LATEST + ". Upgrade this node.");
        }
        return (int) level;
    }

    static void write(BinaryOutput out, Predecessors predecessors) {
        out.list(predecessors.groups(), BinaryOutput::uuid);
        boolean forked = !predecessors.forks().isEmpty();
        out.octet((predecessors.superseded() ? SUPERSEDED : 0) | (forked ? HAS_FORKS : 0));
        if (forked) {
            out.list(predecessors.forks(), (to, fork) -> {
                to.uuid(fork.group());
                write(to, fork.last());
            });
        }
    }

    static Predecessors predecessors(BinaryInput in) {
        List<UUID> groups = in.list(BinaryInput::uuid);
        int flags = in.octet();
        if (flags > (SUPERSEDED | HAS_FORKS)) {
            throw new MalformedException("The flags " + flags + " of a group's predecessors are unknown.");
        }
        return new Predecessors(
                groups,
                (flags & SUPERSEDED) != 0,
                (flags & HAS_FORKS) == 0 ? List.of() : in.list(from -> new Fork(from.uuid(), entryId(from))));
    }

    static void write(BinaryOutput out, RestorePoint point) {
        out.fixed(point.origin());
        write(out, point.last());
        out.list(point.nodes(), BinaryOutput::text);
        out.number(point.featureLevel());
        write(out, point.predecessors());
    }

    static RestorePoint restorePoint(BinaryInput in) {
        return new RestorePoint(
                in.fixed(), entryId(in), in.list(BinaryInput::text), featureLevel(in), predecessors(in));
    }

    private static void write(BinaryOutput out, OrderId order) {
        out.uuid(order.life());
        out.number(order.number());
    }

    private static OrderId orderId(BinaryInput in) {
        return new OrderId(in.uuid(), in.number());
    }

    static void write(BinaryOutput out, Ballot ballot) {
        out.number(ballot.term());
        out.optional(ballot.votedFor(), ModelFormat::write);
    }

    static Ballot ballot(BinaryInput in) {
        return new Ballot(in.number(), in.optional(ModelFormat::peer));
    }

    static void write(BinaryOutput out, Encoded encoded) {
        out.signed(encoded.serializer());
        out.repeated(encoded.manifest());
        out.bytes(encoded.bytes());
    }

    static Encoded encoded(BinaryInput in) {
        return new Encoded(serializer(in), in.repeated(), in.bytes());
    }

    /** Uses the same format as {@link Encoded}. */
    static void write(BinaryOutput out, EncodedState state) {
        out.signed(state.serializer());
        out.repeated(state.manifest());
        out.blocks(state.bytes());
    }

    static EncodedState encodedState(BinaryInput in) {
        return new EncodedState(serializer(in), in.repeated(), in.blocks());
    }

    private static int serializer(BinaryInput in) {
        long serializer = in.signed();
        if (serializer != (int) serializer) {
            throw new MalformedException("The serializer id " + serializer + " is out of range.");
        }
        return (int) serializer;
    }
}
