package io.murmuration.tool.journal;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.EffectCompleted.Note;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.SchemaChange;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints entries and records as text, one per line. */
record TextLines(PrintWriter out, CommandReader commands) implements EntryWalk.Sink {
    @Override
    public void entry(Entry entry, EntryWalk.Standing standing) {
        String remark = standing == EntryWalk.Standing.IN_THE_LOG
                ? ""
                : "  (" + standing.name().toLowerCase(Locale.ROOT) + ")";
        out.println(entry.index() + "  term " + entry.term() + "  " + Instant.ofEpochMilli(entry.timeMillis()) + "  "
                + Printable.of(words(entry.payload())) + remark);
    }

    private String words(Payload payload) {
        if (payload instanceof Payload.Proposed proposed) {
            Encoded asked = SourcedCommand.unwrap(proposed.command());
            SystemCommand intervention = SystemCommand.of(asked);
            if (intervention != null) {
                return "intervention  session " + proposed.session() + " serial " + proposed.sequence() + "  "
                        + TextFormat.of(intervention.kind())
                        + (intervention.target().isEmpty() ? "" : " " + Printable.quoted(intervention.target()));
            }
            KeyedCommand keyed = KeyedCommand.of(asked);
            return "command  session " + proposed.session() + " serial " + proposed.sequence() + "  "
                    + (keyed == null
                            ? words(asked)
                            : "key " + Printable.quoted(keyed.key()) + "  " + words(keyed.command()))
                    + words(SourcedCommand.sourceOf(proposed.command()));
        }
        if (payload instanceof Payload.Evaluated evaluated) {
            return words(evaluated.original()) + "  result " + evaluated.result().length + " bytes";
        }
        if (payload instanceof Payload.Tick) {
            return "tick";
        }
        if (payload instanceof Payload.Resume resume) {
            return resume.isOnClock() ? "resume  wall clock" : "resume  key " + Printable.quoted(resume.queue());
        }
        if (payload instanceof Payload.Held held) {
            return held.hold() instanceof ManagedState.Parked parked
                    ? "parked  " + words(held.original()) + "  waits for " + Printable.quoted(parked.queue())
                    : "set-aside  " + words(held.original()) + "  " + ((ManagedState.SetAside) held.hold()).why();
        }
        if (payload instanceof Payload.EffectCompleted completed) {
            return "effect-completed  key " + Printable.quoted(completed.key()) + "  id " + completed.id()
                    + (completed.result() == null ? "" : "  " + words(completed.result()))
                    + (completed.note() == Note.GIVEN_UP ? "  given up" : "")
                    + words(completed.receiver());
        }
        if (payload instanceof Payload.HoldReport report) {
            return "hold-report  for " + report.request() + " by " + report.leader() + "  running " + report.running();
        }
        if (payload instanceof Payload.RetentionSet set) {
            return "key-retention  " + set.retention().millis() + " ms  "
                    + set.retention().bytes() + " bytes";
        }
        if (payload instanceof Payload.Aborted aborted) {
            return "aborted  " + words(aborted.original()) + "  "
                    + aborted.reply().cause() + ": " + aborted.reply().why();
        }
        if (payload instanceof Payload.OpenSession open) {
            return "session  opened by " + open.node() + "  life " + open.gatewayId();
        }
        if (payload instanceof Payload.MembersSet set) {
            return "members  " + TextFormat.of(set.members());
        }
        if (payload instanceof Payload.SchemaChanged changed) {
            SchemaChange change = SchemaChange.parse(changed.change());
            String detail = change.detail().replace('\t', ' ').replace("\n", "; ");
            return Stream.of("schema", change.step().name().toLowerCase(Locale.ROOT), change.target(), detail)
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("  "));
        }
        if (payload instanceof Payload.NoOp) {
            return "no-op";
        }
        throw new IllegalArgumentException(
                "Cannot print an entry of type " + payload.getClass().getSimpleName() + ".");
    }

    private static String words(@Nullable Source source) {
        if (source instanceof Source.Dependency entry) {
            return "  depends on index " + entry.index() + " of " + entry.group();
        }
        return source instanceof Source.Caller caller ? "  caller " + Printable.quoted(caller.name()) : "";
    }

    private String words(Encoded command) {
        String text = commands.read(command).text();
        return text != null
                ? text
                : command.manifest() + " (serializer " + command.serializer() + ") "
                        + CommandReader.hex(command.bytes());
    }

    @Override
    public void record(long sequenceNr, long timeMillis, StoreRecord record) {
        String time = timeMillis == 0 ? "" : "  " + Instant.ofEpochMilli(timeMillis);
        out.println(at(sequenceNr) + time + "  " + TextFormat.of(record));
    }

    @Override
    public void truncated(long sequenceNr, long index) {
        out.println(at(sequenceNr) + "  truncation  the log from index " + index + " on is replaced");
    }

    @Override
    public void unreadable(long sequenceNr, String why) {
        out.println(at(sequenceNr) + "  unreadable  " + why);
    }

    private static String at(long sequenceNr) {
        return "record " + sequenceNr;
    }
}
