package io.murmuration.tool.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The journal tool prints the entries about blocked timers and effects, each on one line. */
final class EntryLinesTest {
    private static final List<Payload> PAYLOADS = List.of(
            new Payload.SchemaChanged("DESCRIBE  1\ndropped\tnotes"),
            new Payload.SchemaChanged("BUILD notes.text "),
            new Payload.Evaluated(new Payload.Resume("a"), new byte[3]),
            new Payload.Resume("a\nb"),
            new Payload.Held(new Payload.Resume("a"), new ManagedState.Parked("b")),
            new Payload.Held(new Payload.Tick(), new ManagedState.SetAside("no\u009bfold")),
            new Payload.Proposed(7, 2, 1, new SystemCommand(SystemCommand.Kind.DISCARD_TIMER, "a b").encoded()),
            new Payload.Proposed(7, 3, 1, new SystemCommand(SystemCommand.Kind.RETRY_TIMERS, "").encoded()));

    private final StringWriter text = new StringWriter();
    private final StringWriter json = new StringWriter();

    private void print(List<Payload> payloads) {
        try (CommandReader commands =
                CommandReader.open(EntryLinesTest.class.getClassLoader(), new PrintWriter(new StringWriter()))) {
            for (Payload payload : payloads) {
                Entry entry = new Entry(new EntryId(1, 1), 0, payload);
                new TextLines(new PrintWriter(text), commands).entry(entry, EntryWalk.Standing.IN_THE_LOG);
                new JsonLines(new PrintWriter(json), commands, JsonLines.Bytes.WHOLE)
                        .entry(entry, EntryWalk.Standing.IN_THE_LOG);
            }
        }
    }

    @Test
    void printsCallersAndDependencies() {
        Source.Dependency other = new Source.Dependency(new UUID(1, 2), 9);
        Encoded add = new Encoded(99, "Add", new byte[] {1});
        print(List.of(
                new Payload.Proposed(
                        7,
                        1,
                        1,
                        SourcedCommand.wrap(new Source.Caller("a\nb"), new KeyedCommand("k", 1, add).wrapped())),
                new Payload.Proposed(7, 2, 1, SourcedCommand.wrap(other, add)),
                new Payload.EffectCompleted("k", new UUID(3, 4), null, other)));

        String words = "  depends on index 9 of " + other.group();
        assertThat(text.toString().lines())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("key \"k\"  Add (serializer 99)")
                                .endsWith("  caller \"a\\u000ab\""),
                        line -> assertThat(line).contains("Add (serializer 99)").endsWith(words),
                        line -> assertThat(line).endsWith(words));
        String field = "'dependsOn':{'groupId':'" + other.group() + "','index':9}";
        assertThat(json.toString().replace('"', '\'').lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("'caller':'a\\nb','key':'k','serializer':99"),
                        line -> assertThat(line).contains(field + ",'serializer':99"),
                        line -> assertThat(line).contains(field));
    }

    @Test
    void printsTheTypeKeyAndCallerOfAnOmittedCommand() {
        Encoded keyed = new KeyedCommand("k", 1, new Encoded(99, "Add", new byte[500])).wrapped();
        Encoded omitted = OmittedCommand.of(SourcedCommand.wrap(new Source.Caller("ada"), keyed));
        print(List.of(new Payload.Aborted(
                new Payload.Proposed(7, 1, 1, omitted), new Reply.Aborted(Reply.Aborted.Cause.BACKLOG_FULL, "Full."))));

        assertThat(text.toString()).contains("key \"k\"  Add (contents not logged)  caller \"ada\"");
        assertThat(json.toString()).contains("Add (contents not logged)").doesNotContain("undecoded");
    }

    @Test
    void printsHeldTimersAndInterventions() {
        print(PAYLOADS);

        assertThat(text.toString().lines().map(line -> line.replaceFirst(".*?Z  ", "")))
                .containsExactly(
                        "schema  describe  1; dropped notes",
                        "schema  build  notes.text",
                        "resume  key \"a\"  result 3 bytes",
                        "resume  key \"a\\u000ab\"",
                        "parked  resume  key \"a\"  waits for \"b\"",
                        "set-aside  tick  no\\u009bfold",
                        "intervention  session 7 serial 2  discard-timer \"a b\"",
                        "intervention  session 7 serial 3  retry-timers");
        assertThat(json.toString().replace('"', '\'').lines().map(line -> line.replaceFirst(".*?Z',", "")))
                .containsExactly(
                        "'type':'schema','step':'describe','target':'','detail':'1\\ndropped\\tnotes'}",
                        "'type':'schema','step':'build','target':'notes.text','detail':''}",
                        "'type':'resume','key':'a','resultBytes':3}",
                        "'type':'resume','key':'a\\nb'}",
                        "'type':'parked','waitsFor':'b','original':{'type':'resume','key':'a'}}",
                        "'type':'set-aside','why':'no\\u009bfold','original':{'type':'tick'}}",
                        "'type':'intervention','session':7,'serial':2,'lowest':1,'action':'discard-timer',"
                                + "'target':'a b'}",
                        "'type':'intervention','session':7,'serial':3,'lowest':1,'action':'retry-timers',"
                                + "'target':null}");
    }
}
