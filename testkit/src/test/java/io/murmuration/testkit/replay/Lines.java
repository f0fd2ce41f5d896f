package io.murmuration.testkit.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.table.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/** Prints values for a transcript, without the codec or any {@code toString} of the code under test. */
final class Lines {
    private static final CBORMapper CBOR = new CBORMapper();
    private static final Pattern QUALIFIER = Pattern.compile("io\\.murmuration\\.[a-z.]+(Programs\\$)?");
    private static final Pattern PADDING = Pattern.compile("x{20,}");

    private Lines() {}

    static String of(Payload payload) {
        if (payload instanceof Payload.Proposed proposed) {
            return of(SourcedCommand.unwrap(proposed.command())) + of(SourcedCommand.sourceOf(proposed.command()));
        } else if (payload instanceof Payload.Evaluated evaluated) {
            return of(evaluated.original()) + " RESULT " + evaluated.result().length;
        } else if (payload instanceof Payload.Aborted aborted) {
            return of(aborted.original()) + " ABORTED " + aborted.reply().cause();
        } else if (payload instanceof Payload.Held held) {
            return of(held.original()) + of(held.hold());
        } else if (payload instanceof Payload.EffectCompleted completed) {
            return "completes " + completed.key() + of(" ", completed.result()) + of(completed.receiver())
                    + (completed.note() == Payload.EffectCompleted.Note.NONE ? "" : " " + completed.note());
        } else if (payload instanceof Payload.HoldReport report) {
            return "reports the hold of " + report.request() + " with "
                    + report.running().size() + " running";
        } else if (payload instanceof Payload.MembersSet set) {
            return "level " + set.members().featureLevel() + " version "
                    + set.members().machineVersion();
        } else if (payload instanceof Payload.Resume resume) {
            return "resumes " + resume.queue();
        } else if (payload instanceof Payload.SchemaChanged changed) {
            return changed.change().lines().findFirst().orElseThrow();
        } else if (payload instanceof Payload.RetentionSet set) {
            return "retention " + set.retention().millis() + " "
                    + set.retention().bytes();
        }
        return payload instanceof Payload.Tick ? "tick" : payload instanceof Payload.NoOp ? "no-op" : "opens";
    }

    private static String of(Source source) {
        return source instanceof Source.Dependency entry
                ? " AFTER " + entry.index() + (entry.origin() == Source.Origin.UNKNOWN ? "" : " FROM " + entry.origin())
                : "";
    }

    static String of(ManagedState.Hold hold) {
        if (hold instanceof ManagedState.SetAside aside) {
            return " SET ASIDE " + aside.why();
        } else if (hold instanceof ManagedState.OnClock) {
            return " ON CLOCK";
        }
        return hold instanceof ManagedState.Parked parked ? " PARKED " + parked.queue() : "";
    }

    static String of(Reply reply) {
        if (reply instanceof Reply.Replied replied) {
            return replied.isVoid() ? "void" : of(replied.value());
        } else if (reply instanceof Reply.Declined declined) {
            return "declined " + declined.reason() + of(" ", declined.value());
        } else if (reply instanceof Reply.Aborted aborted) {
            return aborted.cause() + " " + aborted.why();
        } else if (reply instanceof Reply.Unencodable lost) {
            return "lost " + lost.why();
        }
        return reply instanceof Reply.Forgotten ? "forgotten" : "session unknown";
    }

    private static String of(String prefix, Encoded value) {
        return value == null ? "" : prefix + of(value);
    }

    static String of(Encoded value) {
        KeyedCommand keyed = KeyedCommand.of(value);
        SystemCommand intervention = SystemCommand.of(value);
        if (keyed != null) {
            return "key " + keyed.spellings()
                    + (keyed.account() == null ? " " : " OF " + keyed.account().entity() + " ") + of(keyed.command());
        } else if (intervention != null) {
            return intervention.kind() + " " + intervention.target();
        } else if (value.serializer() != CborSerializer.IDENTIFIER) {
            return new String(value.bytes(), StandardCharsets.ISO_8859_1);
        }
        try {
            JsonNode tree = CBOR.readTree(value.bytes());
            return value.manifest() + (tree.isContainerNode() ? "" : " ") + of(tree);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static String of(JsonNode node) {
        StringJoiner parts = new StringJoiner("; ", "[", "]");
        node.forEach(part -> parts.add(of(part)));
        return node.isContainerNode() ? parts.toString() : node.isBinary() ? "id" : node.asText();
    }

    /** Entities and the rows of tables are decoded. The other rows show their checksum. */
    static String ofRow(byte[] value) {
        boolean encoded = value.length > Integer.BYTES && ByteBuffer.wrap(value).getInt() == CborSerializer.IDENTIFIER;
        return encoded ? of(Row.entityOf(value)) : checksum(value);
    }

    static String of(StoreRecord.ResultsNoted digest) {
        String all = digest.first() + " " + digest.last() + " " + digest.decisions() + new TreeMap<>(digest.values());
        return checksum(all.getBytes(StandardCharsets.UTF_8));
    }

    /** Not CRC32C, which is the same for all bytes that end with their own CRC32C, as a snapshot of rows does. */
    static String checksum(byte[] bytes) {
        CRC32 sum = new CRC32();
        sum.update(bytes);
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    /** Shortens a line, and escapes what is not ASCII. A dot stands for a zero byte. */
    static String printable(String line) {
        String brief = line.contains("io.") ? QUALIFIER.matcher(line).replaceAll("") : line;
        brief = brief.contains("xx")
                ? PADDING.matcher(brief).replaceAll(run -> "*" + run.group().length())
                : brief;
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < brief.length(); at++) {
            char each = brief.charAt(at);
            if (each >= ' ' && each <= '~') {
                text.append(each);
            } else {
                text.append(each == 0 ? "." : "%" + HexFormat.of().toHexDigits((byte) each));
            }
        }
        return text.toString().stripTrailing();
    }
}
