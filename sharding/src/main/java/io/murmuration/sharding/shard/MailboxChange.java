package io.murmuration.sharding.shard;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Encodes what one command does to a {@link Mailbox}, for its logged result. This is a stored format. */
final class MailboxChange {

    private static final int END = 0;

    /** The id of a new numbering, which has no sequence numbers yet. */
    private static final int NUMBERING = 1;

    /** A target and its highest sequence number. */
    private static final int SENT = 2;

    /** A numbering and the sequence number that was applied. */
    private static final int RECEIVED = 3;

    /** All leases. */
    private static final int PAUSES = 4;

    private static final byte[] NONE = {};

    private MailboxChange() {}

    @SuppressWarnings("ReferenceEquality") // the folds pass on what they do not change
    static byte[] between(Mailbox before, Mailbox after, Object command) {
        if (before == after) {
            return NONE;
        }
        RowOutput out = new RowOutput();
        if (before.sent() != after.sent()) {
            writeSent(out, before.sent(), after.sent());
        }
        if (before.received() != after.received()) {
            Envelope<?> envelope = (Envelope<?>) command;
            write(out.number(RECEIVED), envelope.sender()).number(envelope.sequence());
        }
        if (before.pauses() != after.pauses()) {
            out.number(PAUSES).number(after.pauses().recent().size());
            for (Pauses.Lease lease : after.pauses().recent()) {
                List.of(lease.id(), lease.group(), lease.start()).forEach(id -> write(out, id));
                out.number(lease.round())
                        .number(lease.untilTime())
                        .number(lease.untilElapsed())
                        .text(lease.phase().name());
            }
        }
        return out.number(END).finish();
    }

    private static void writeSent(RowOutput out, Sent before, Sent after) {
        boolean renumbered = !before.sender().equals(after.sender());
        if (renumbered) {
            write(out.number(NUMBERING), after.sender());
        }
        after.last().forEach((target, last) -> {
            if (renumbered || before.last(target) != last) {
                out.number(SENT).number(target).number(last);
            }
        });
    }

    static Mailbox apply(Mailbox before, byte[] change) {
        RowInput in = new RowInput(change);
        Mailbox mailbox = before;
        for (int code = (int) in.number(); code != END; code = (int) in.number()) {
            Sent sent = mailbox.sent();
            mailbox = switch (code) {
                case NUMBERING -> mailbox.with(new Sent(uuid(in), TreePMap.empty()));
                case SENT -> mailbox.with(new Sent(sent.sender(), sent.last().plus((int) in.number(), in.number())));
                case RECEIVED -> mailbox.with(mailbox.received().plus(uuid(in), in.number()));
                case PAUSES -> mailbox.with(pauses(in));
                default ->
                    throw new IllegalStateException(
                            "The operation " + code + " of a mailbox is unknown. Use a newer release.");
            };
        }
        return mailbox;
    }

    private static Pauses pauses(RowInput in) {
        List<Pauses.Lease> leases = new ArrayList<>();
        for (long left = in.number(); left > 0; left--) {
            leases.add(new Pauses.Lease(
                    uuid(in),
                    uuid(in),
                    uuid(in),
                    in.number(),
                    in.number(),
                    in.number(),
                    Pauses.Phase.valueOf(in.text())));
        }
        return new Pauses(leases);
    }

    private static RowOutput write(RowOutput out, UUID id) {
        return out.number(id.getMostSignificantBits()).number(id.getLeastSignificantBits());
    }

    private static UUID uuid(RowInput in) {
        return new UUID(in.number(), in.number());
    }
}
