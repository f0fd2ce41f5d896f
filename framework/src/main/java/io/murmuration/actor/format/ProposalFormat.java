package io.murmuration.actor.format;

import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary format of a Gateway's commands. A {@link Source} precedes its command as a proposal of its own, with a
 * sequence number that no command has. A leader up to 0.4.0 refuses only that one, as an unknown type, and the Gateway
 * ignores the refusal. A Gateway therefore needs neither the group's feature level nor a second attempt.
 */
final class ProposalFormat {
    private static final long SOURCE = 0;
    private static final Encoded NO_COMMAND = new Encoded(0, "", new byte[0]);

    private ProposalFormat() {}

    static void write(BinaryOutput out, List<Proposal> proposals) {
        int count = 0;
        for (Proposal each : proposals) {
            count += SourcedCommand.hasSource(each.command()) ? 2 : 1;
        }
        out.number(count);
        for (Proposal each : proposals) {
            Source source = SourcedCommand.sourceOf(each.command());
            if (source != null) {
                out.number(SOURCE);
                ModelFormat.write(out, SourcedCommand.wrap(source, NO_COMMAND));
            }
            out.number(each.sequence());
            ModelFormat.write(out, SourcedCommand.unwrap(each.command()));
        }
    }

    static List<Proposal> proposals(BinaryInput in) {
        int count = in.elements();
        List<Proposal> proposals = new ArrayList<>(count);
        Source source = null;
        for (int at = 0; at < count; at++) {
            long sequence = in.number();
            Encoded value = ModelFormat.encoded(in);
            Source next = sequence == SOURCE ? SourcedCommand.sourceOf(value) : null;
            if (next == null) {
                proposals.add(new Proposal(sequence, SourcedCommand.wrap(source, value)));
            }
            source = next;
        }
        return proposals;
    }
}
