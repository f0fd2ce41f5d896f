package io.murmuration.tool.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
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

    @Test
    void printsHeldTimersAndInterventions() {
        StringWriter text = new StringWriter();
        StringWriter json = new StringWriter();
        try (CommandReader commands =
                CommandReader.open(EntryLinesTest.class.getClassLoader(), new PrintWriter(new StringWriter()))) {
            for (Payload payload : PAYLOADS) {
                Entry entry = new Entry(new EntryId(1, 1), 0, payload);
                new TextLines(new PrintWriter(text), commands).entry(entry, EntryWalk.Standing.IN_THE_LOG);
                new JsonLines(new PrintWriter(json), commands, JsonLines.Bytes.WHOLE)
                        .entry(entry, EntryWalk.Standing.IN_THE_LOG);
            }
        }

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
