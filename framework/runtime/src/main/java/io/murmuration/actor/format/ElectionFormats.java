package io.murmuration.actor.format;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.PreVote;
import io.murmuration.core.model.ElectionRpc.PreVoteReply;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.FoundingRpc.BootstrapProbe;
import io.murmuration.core.model.FoundingRpc.CreateGroup;
import io.murmuration.core.model.FoundingRpc.Empty;
import io.murmuration.core.model.FoundingRpc.GroupExists;
import io.murmuration.core.model.FoundingRpc.Invited;
import io.murmuration.core.model.Rpc;
import java.util.List;

/** The binary formats of election and bootstrap messages. */
final class ElectionFormats {
    private static final List<Slowness> SLOWNESSES = List.of(Slowness.values());

    private ElectionFormats() {}

    /** {@return a format for each {@link ElectionRpc}} */
    static List<Format<? extends Rpc>> election() {
        return List.of(
                Format.first("pv", PreVote.class, ElectionFormats::write, ElectionFormats::preVote),
                Format.first("pr", PreVoteReply.class, ElectionFormats::write, ElectionFormats::preVoteReply),
                Format.first("rv", RequestVote.class, ElectionFormats::write, ElectionFormats::requestVote),
                Format.first("vr", VoteReply.class, ElectionFormats::write, ElectionFormats::voteReply)
                        .withNextVersionIf(ElectionFormats::hasClock),
                new Format<>("hb", 2, Heartbeat.class, ElectionFormats::write, ElectionFormats::heartbeat)
                        .withNextVersionIf(ElectionFormats::hasClock),
                new Format<>("hr", 3, HeartbeatReply.class, ElectionFormats::write, ElectionFormats::heartbeatReply)
                        .withNextVersionIf(ElectionFormats::hasClock),
                new Format<>(
                        "cn",
                        2,
                        CampaignNow.class,
                        ElectionFormats::write,
                        in -> new CampaignNow(in.number(), in.number())));
    }

    /** {@return a format for each {@link FoundingRpc}} */
    static List<Format<? extends Rpc>> bootstrap() {
        return List.of(
                Format.first("fa", BootstrapProbe.class, (out, empty) -> {}, in -> new BootstrapProbe()),
                Format.first(
                        "fe", Empty.class, (out, empty) -> out.uuid(empty.incarnation()), in -> new Empty(in.uuid())),
                Format.first("fk", GroupExists.class, ElectionFormats::write, ElectionFormats::knows),
                Format.first("ff", CreateGroup.class, ElectionFormats::write, ElectionFormats::found),
                Format.first("fi", Invited.class, ElectionFormats::write, ElectionFormats::invited));
    }

    private static void write(BinaryOutput out, PreVote message) {
        out.number(message.term());
        ModelFormat.write(out, message.last());
    }

    private static PreVote preVote(BinaryInput in) {
        return new PreVote(in.number(), ModelFormat.entryId(in));
    }

    private static void write(BinaryOutput out, PreVoteReply message) {
        out.number(message.term());
        out.number(message.proposed());
        out.flag(message.granted());
    }

    private static PreVoteReply preVoteReply(BinaryInput in) {
        return new PreVoteReply(in.number(), in.number(), in.flag());
    }

    private static void write(BinaryOutput out, RequestVote message) {
        out.number(message.term());
        ModelFormat.write(out, message.last());
        out.flag(message.transfer());
    }

    private static RequestVote requestVote(BinaryInput in) {
        return new RequestVote(in.number(), ModelFormat.entryId(in), in.flag());
    }

    private static void write(BinaryOutput out, VoteReply message) {
        out.number(message.term());
        out.flag(message.granted());
        writeClock(out, message);
    }

    private static VoteReply voteReply(BinaryInput in) {
        return new VoteReply(in.number(), in.flag(), clock(in, 2));
    }

    private static boolean hasClock(ElectionRpc message) {
        return message.clockMillis() != 0;
    }

    private static void writeClock(BinaryOutput out, ElectionRpc message) {
        if (hasClock(message)) {
            out.number(message.clockMillis());
        }
    }

    private static long clock(BinaryInput in, int fromVersion) {
        return in.version() >= fromVersion ? in.number() : 0;
    }

    private static void write(BinaryOutput out, Heartbeat message) {
        out.number(message.term());
        out.number(message.round());
        out.octet(SLOWNESSES.indexOf(message.slow()) << 1 | (message.doze() ? 1 : 0));
        writeClock(out, message);
    }

    private static Heartbeat heartbeat(BinaryInput in) {
        long term = in.number();
        long round = in.number();
        int bits = in.octet();
        if (bits >> 1 >= SLOWNESSES.size()) {
            throw new MalformedException("A heartbeat has the unknown flags " + bits);
        }
        return new Heartbeat(term, round, (bits & 1) == 1, SLOWNESSES.get(bits >> 1), clock(in, 3));
    }

    private static void write(BinaryOutput out, HeartbeatReply message) {
        out.number(message.term());
        out.number(message.round());
        ModelFormat.write(out, message.last());
        out.number(message.applied());
        out.flag(message.healthy());
        out.octet(message.priority());
        out.flag(message.dozes());
        writeClock(out, message);
    }

    private static HeartbeatReply heartbeatReply(BinaryInput in) {
        return new HeartbeatReply(
                in.number(),
                in.number(),
                ModelFormat.entryId(in),
                in.number(),
                in.flag(),
                (byte) in.octet(),
                in.flag(),
                clock(in, 4));
    }

    private static void write(BinaryOutput out, CampaignNow message) {
        out.number(message.term());
        out.number(message.round());
    }

    private static void write(BinaryOutput out, GroupExists message) {
        out.uuid(message.group());
        ModelFormat.write(out, message.members());
        ModelFormat.write(out, message.founded());
    }

    private static GroupExists knows(BinaryInput in) {
        return new GroupExists(in.uuid(), ModelFormat.members(in), ModelFormat.members(in));
    }

    private static void write(BinaryOutput out, Invited message) {
        out.uuid(message.group());
        ModelFormat.write(out, message.founded());
        ModelFormat.write(out, message.you());
    }

    private static Invited invited(BinaryInput in) {
        return new Invited(in.uuid(), ModelFormat.members(in), ModelFormat.peer(in));
    }

    private static void write(BinaryOutput out, CreateGroup message) {
        out.uuid(message.group());
        ModelFormat.write(out, message.members());
    }

    private static CreateGroup found(BinaryInput in) {
        return new CreateGroup(in.uuid(), ModelFormat.members(in));
    }
}
