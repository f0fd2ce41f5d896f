package io.murmuration.sharding.shard;

import io.murmuration.sharding.shard.Pauses.Phase;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Encodes what one command does to a {@link Mailbox}, for its logged result. This is a stored format. */
final class MailboxChange {

    /** The id of a new numbering, which has no sequence numbers yet. */
    private static final byte NUMBERING = 1;

    /** A target and its highest sequence number. */
    private static final byte SENT = 2;

    /** A numbering and the sequence number that was applied. */
    private static final byte RECEIVED = 3;

    /** All leases. */
    private static final byte PAUSES = 4;

    /** By their stored numbers. */
    private static final List<Phase> PHASES =
            List.of(Phase.PAUSED, Phase.RESUMED, Phase.EXPIRED, Phase.MISSED, Phase.RESTORED);

    private static final int ITEM_BYTES_MAX = 1 + 3 * Long.BYTES;
    private static final int LEASE_BYTES = 1 + 9 * Long.BYTES;
    private static final byte[] NONE = {};

    private MailboxChange() {}

    @SuppressWarnings("ReferenceEquality") // the folds pass on what they do not change
    static byte[] between(Mailbox before, Mailbox after, Object command) {
        if (before == after) {
            return NONE;
        }
        int items = 2 + (before.sent() == after.sent() ? 0 : after.sent().last().size());
        ByteBuffer out = ByteBuffer.allocate(
                ITEM_BYTES_MAX * items + (before.pauses() == after.pauses() ? 0 : LEASE_BYTES * Pauses.KEPT));
        if (before.sent() != after.sent()) {
            writeSent(out, before.sent(), after.sent());
        }
        if (before.received() != after.received()) {
            Envelope<?> envelope = (Envelope<?>) command;
            write(out.put(RECEIVED), envelope.sender()).putLong(envelope.sequence());
        }
        if (before.pauses() != after.pauses()) {
            out.put(PAUSES).putInt(after.pauses().recent().size());
            for (Pauses.Lease lease : after.pauses().recent()) {
                List.of(lease.id(), lease.group(), lease.start()).forEach(id -> write(out, id));
                out.putLong(lease.round())
                        .putLong(lease.untilTime())
                        .putLong(lease.untilElapsed())
                        .put((byte) PHASES.indexOf(lease.phase()));
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void writeSent(ByteBuffer out, Sent before, Sent after) {
        boolean renumbered = !before.sender().equals(after.sender());
        if (renumbered) {
            write(out.put(NUMBERING), after.sender());
        }
        after.last().forEach((target, last) -> {
            if (renumbered || before.last(target) != last) {
                out.put(SENT).putInt(target).putLong(last);
            }
        });
    }

    static Mailbox apply(Mailbox before, byte[] change) {
        ByteBuffer in = ByteBuffer.wrap(change);
        Mailbox mailbox = before;
        while (in.hasRemaining()) {
            byte code = in.get();
            Sent sent = mailbox.sent();
            mailbox = switch (code) {
                case NUMBERING -> mailbox.with(new Sent(uuid(in), TreePMap.empty()));
                case SENT -> mailbox.with(new Sent(sent.sender(), sent.last().plus(in.getInt(), in.getLong())));
                case RECEIVED -> mailbox.with(mailbox.received().plus(uuid(in), in.getLong()));
                case PAUSES -> mailbox.with(pauses(in));
                default ->
                    throw new IllegalStateException(
                            "The operation " + code + " of a mailbox is unknown. Use a newer release.");
            };
        }
        return mailbox;
    }

    private static Pauses pauses(ByteBuffer in) {
        List<Pauses.Lease> leases = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            leases.add(new Pauses.Lease(
                    uuid(in), uuid(in), uuid(in), in.getLong(), in.getLong(), in.getLong(), PHASES.get(in.get())));
        }
        return new Pauses(leases);
    }

    private static ByteBuffer write(ByteBuffer out, UUID id) {
        return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static UUID uuid(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }
}
