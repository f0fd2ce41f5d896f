package io.murmuration.actor.format;

import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary format of a Gateway's commands. If any has a {@link Source.Dependency}, those follow as one more proposal,
 * with a sequence number that no command has. A caller stays around its command.
 */
final class ProposalFormat {
    private static final long SOURCES = 0;

    /** Readers ignore it. */
    private static final String MANIFEST = "metadata, harmless in an upgrade";

    private ProposalFormat() {}

    static void write(BinaryOutput out, List<Proposal> proposals) {
        boolean sourced = proposals.stream().anyMatch(ProposalFormat::hasDependency);
        out.number(proposals.size() + (sourced ? 1L : 0L));
        for (Proposal each : proposals) {
            out.number(each.sequence());
            ModelFormat.write(out, hasDependency(each) ? SourcedCommand.unwrap(each.command()) : each.command());
        }
        if (sourced) {
            ByteArrayOutputStream sources = new ByteArrayOutputStream();
            for (Proposal each : proposals) {
                Source source = hasDependency(each) ? SourcedCommand.sourceOf(each.command()) : null;
                byte[] bytes = source == null ? new byte[0] : SourcedCommand.bytesOf(source);
                sources.write(bytes.length >> Byte.SIZE);
                sources.write(bytes.length);
                sources.writeBytes(bytes);
            }
            out.number(SOURCES);
            ModelFormat.write(out, new Encoded(SourcedCommand.SERIALIZER, MANIFEST, sources.toByteArray()));
        }
    }

    private static boolean hasDependency(Proposal proposal) {
        return SourcedCommand.hasSource(proposal.command()) && !SourcedCommand.hasCaller(proposal.command());
    }

    static List<Proposal> proposals(BinaryInput in) {
        List<Proposal> all = in.list(from -> new Proposal(from.number(), ModelFormat.encoded(from)));
        Proposal last = all.isEmpty() ? null : all.get(all.size() - 1);
        if (last == null || last.sequence() != SOURCES || last.command().serializer() != SourcedCommand.SERIALIZER) {
            return all;
        }
        ByteBuffer sources = ByteBuffer.wrap(last.command().bytes());
        List<Proposal> joined = new ArrayList<>(all.size());
        for (Proposal each : all.subList(0, all.size() - 1)) {
            int length = sources.remaining() < Short.BYTES ? -1 : sources.getShort();
            if (length < 0 || length > sources.remaining()) {
                throw new MalformedException("The sources of a message end before its commands do.");
            }
            byte[] source = new byte[length];
            sources.get(source);
            joined.add(length == 0 ? each : new Proposal(each.sequence(), SourcedCommand.join(source, each.command())));
        }
        return joined;
    }
}
