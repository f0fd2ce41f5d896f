package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.StoredHold;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.HoldAccess;
import io.murmuration.machine.internal.HeldWork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a group's stored hold. The answer is text: its kinds, and then the fields of any report. */
record HoldLookup() implements InternalQuery {
    private static final SystemCommand QUERY = new SystemCommand(SystemCommand.Kind.HOLD, "");
    private static final int FIELDS = 5;

    static boolean isOne(Encoded query) {
        return QUERY.equals(SystemCommand.of(query));
    }

    @Override
    public Encoded encoded() {
        return QUERY.encoded();
    }

    @Override
    public IndexedReply answer(ReadContext context) {
        StoredHold hold = context.replica().managed().hold;
        Payload.HoldReport report = hold.report();
        String text = HeldWork.words(hold.kinds());
        if (report != null) {
            String running = report.running().stream().map(UUID::toString).collect(Collectors.joining(" "));
            text += "\n" + report.request() + "\n" + report.setting() + "\n" + running + "\n" + report.leader();
        }
        return new IndexedReply(
                context.index(), new Reply.Replied(new Encoded(0, "hold", text.getBytes(StandardCharsets.UTF_8))));
    }

    static HoldAccess.Reading statusOf(IndexedReply result, Duration electionTimeout) {
        if (!(result.reply() instanceof Reply.Replied replied)) {
            throw new DeclinedException("A member cannot read the hold. "
                    + (result.reply() instanceof Reply.Declined declined ? declined.reason() : ""));
        }
        String[] fields = new String(replied.value().bytes(), StandardCharsets.UTF_8).split("\n", FIELDS);
        Payload.HoldReport report = fields.length < FIELDS
                ? null
                : new Payload.HoldReport(
                        Long.parseLong(fields[1]),
                        fields[4],
                        Integer.parseInt(fields[2]),
                        Stream.of(fields[3].split(" ", -1))
                                .filter(id -> !id.isEmpty())
                                .map(UUID::fromString)
                                .toList());
        return new HoldAccess.Reading(result.index(), HeldWork.parse(fields[0]), report, electionTimeout);
    }
}
