package io.murmuration.tool.journal;

import static io.murmuration.tool.cli.Output.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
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
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.SchemaChange;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints entries and records as JSON, one object per line. */
record JsonLines(PrintWriter out, CommandReader commands, Bytes bytes) implements EntryWalk.Sink {
    /** How a command's bytes are shown. */
    enum Bytes {
        /** The first bytes in hexadecimal, and only if the command cannot be decoded. */
        SHORT,
        /** All bytes, in Base64. */
        WHOLE
    }

    @Override
    public void entry(Entry entry, EntryWalk.Standing standing) {
        ObjectNode line = object();
        line.put("index", entry.index());
        line.put("term", entry.term());
        line.put("time", Instant.ofEpochMilli(entry.timeMillis()).toString());
        if (standing != EntryWalk.Standing.IN_THE_LOG) {
            line.put("standing", standing.name().toLowerCase(Locale.ROOT));
        }
        put(line, entry.payload());
        // Jackson escapes only the control characters of ASCII.
        out.println(Printable.of(line.toString()));
    }

    private void put(ObjectNode line, Payload payload) {
        switch (payload) {
            case Payload.Proposed proposed -> putProposed(line, proposed);
            case Payload.Evaluated evaluated -> {
                put(line, evaluated.original());
                line.put("resultBytes", evaluated.result().length);
            }
            case Payload.Tick _ -> line.put("type", "tick");
            case Payload.Resume resume -> line.put("type", "resume").put("key", resume.queue());
            case Payload.Held held -> {
                if (held.hold() instanceof ManagedState.Parked parked) {
                    line.put("type", "parked").put("waitsFor", parked.queue());
                } else {
                    line.put("type", "set-aside").put("why", ((ManagedState.SetAside) held.hold()).why());
                }
                put(line.putObject("original"), held.original());
            }
            case Payload.EffectCompleted completed -> {
                line.put("type", "effect-completed");
                line.put("key", completed.key());
                line.put("id", completed.id().toString());
                putSource(line, completed.receiver());
                if (completed.note() == Note.GIVEN_UP) {
                    line.put("givenUp", true);
                }
                if (completed.result() != null) {
                    put(line, completed.result());
                }
            }
            case Payload.HoldReport report -> {
                line.put("type", "hold-report");
                line.put("request", report.request());
                line.put("leader", report.leader());
                line.put("setting", HeldWork.words(HeldWork.ofBits(report.setting())));
                line.put(
                        "running", report.running().stream().map(UUID::toString).collect(Collectors.joining(" ")));
            }
            case Payload.RetentionSet set -> {
                line.put("type", "key-retention");
                line.put("retentionMillis", set.retention().millis());
                line.put("retentionBytes", set.retention().bytes());
            }
            case Payload.Aborted aborted -> {
                // Nested, so that a reader of the commands does not take it for one that was applied.
                line.put("type", "aborted");
                line.put("cause", aborted.reply().cause().name());
                line.put("why", aborted.reply().why());
                put(line.putObject("original"), aborted.original());
            }
            case Payload.OpenSession open -> {
                line.put("type", "session");
                line.put("node", open.node());
                line.put("life", open.gatewayId().toString());
            }
            case Payload.MembersSet set -> {
                line.put("type", "members");
                line.set("members", Json.of(set.members()));
            }
            case Payload.SchemaChanged changed -> {
                SchemaChange change = SchemaChange.parse(changed.change());
                line.put("type", "schema").put("step", change.step().name().toLowerCase(Locale.ROOT));
                line.put("target", change.target()).put("detail", change.detail());
            }
            case Payload.NoOp _ -> line.put("type", "no-op");
        }
    }

    private static void putSource(ObjectNode line, @Nullable Source source) {
        if (source instanceof Source.Dependency entry) {
            line.putObject("dependsOn").put("groupId", entry.group().toString()).put("index", entry.index());
        } else if (source instanceof Source.Caller caller) {
            line.put("caller", caller.name());
        }
    }

    private void putProposed(ObjectNode line, Payload.Proposed proposed) {
        Encoded asked = SourcedCommand.unwrap(proposed.command());
        SystemCommand intervention = SystemCommand.of(asked);
        line.put("type", intervention == null ? "command" : "intervention");
        line.put("session", proposed.session());
        line.put("serial", proposed.sequence());
        line.put("lowest", proposed.lowest());
        putSource(line, SourcedCommand.sourceOf(proposed.command()));
        if (intervention != null) {
            line.put("action", TextFormat.of(intervention.kind()));
            line.put("target", intervention.target().isEmpty() ? null : intervention.target());
            return;
        }
        KeyedCommand keyed = KeyedCommand.of(asked);
        if (keyed != null) {
            line.put("key", keyed.key());
        }
        put(line, keyed == null ? asked : keyed.command());
    }

    private void put(ObjectNode line, Encoded command) {
        line.put("serializer", command.serializer());
        line.put("manifest", command.manifest());
        line.put("bytes", command.bytes().length);
        CommandReader.Shown shown = commands.read(command);
        if (bytes == Bytes.WHOLE) {
            line.put("payload", command.bytes());
        } else if (shown.text() == null) {
            line.put("hex", CommandReader.hex(command.bytes()));
        }
        if (shown.text() != null) {
            line.put("command", shown.text());
        }
        if (shown.json() != null) {
            line.set("json", shown.json());
        }
        if (shown.why() != null) {
            line.put("undecoded", shown.why());
        }
    }

    @Override
    public void record(long sequenceNr, long timeMillis, StoreRecord record) {
        ObjectNode line = object();
        line.put("record", sequenceNr);
        if (timeMillis != 0) {
            line.put("time", Instant.ofEpochMilli(timeMillis).toString());
        }
        Json.put(line, record);
        out.println(line);
    }

    @Override
    public void truncated(long sequenceNr, long index) {
        out.println(object().put("record", sequenceNr).put("type", "truncation").put("from", index));
    }

    @Override
    public void unreadable(long sequenceNr, String why) {
        out.println(object().put("record", sequenceNr).put("type", "unreadable").put("why", why));
    }
}
