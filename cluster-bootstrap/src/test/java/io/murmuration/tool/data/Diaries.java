package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import org.apache.pekko.serialization.jackson.JacksonMigration;

/** The releases of a small application. The first has an indexed table, and a second kind with timers and keys. */
final class Diaries {

    record Diary(long pages) {}

    record Page(String text) {}

    record Write(String diary, String text) implements Command<Long> {}

    record Clock(int alarms) {}

    record Wind(String clock) implements Command<Long> {}

    static final class Doubled extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return ((ObjectNode) json).put("pages", 2 * json.get("pages").asLong());
        }
    }

    static final Table<Page> PAGES = Table.of("pages", Page.class);

    static final String MIGRATION =
            Migrations.PATH + ".\"" + Diary.class.getName() + "\"=\"" + Doubled.class.getName() + "\"";

    /** Most tests share it. Its threads are daemons. */
    static final Application FIRST = start(first());

    private Diaries() {}

    static EntityBuilder<Diary> diaries() {
        return Entities.startingFrom(new Diary(0), Write.class, Write::diary)
                .onRows(Write.class, (diary, rows, write, meta) -> {
                    rows.put(PAGES, "p" + diary.pages(), new Page(write.text()));
                    return Applied.of(new Diary(diary.pages() + 1), diary.pages());
                });
    }

    static EntityBuilder<Clock> clocks() {
        return Entities.startingFrom(new Clock(0), Wind.class, Wind::clock)
                .on(
                        Wind.class,
                        (clock, wind, meta) -> Applied.of(new Clock(clock.alarms() + 1), 0L)
                                .schedule("again", Duration.ofDays(1), wind));
    }

    static EntityBuilder<Diary> with(Table<Page> table, Function<Page, String> indexed) {
        return diaries().table(table).index(table.index("text", indexed)).kind("clocks", clocks());
    }

    static StateMachine<?> first() {
        return with(PAGES, Page::text).build();
    }

    static StateMachine<?> upgrading() {
        return with(PAGES, Page::text)
                .version(1, (from, to) -> new Write("ann", "upgraded"))
                .build();
    }

    static StateMachine<?> lowerCase() {
        return with(PAGES, page -> page.text().toLowerCase(Locale.ROOT)).build();
    }

    static StateMachine<?> withoutAlias() {
        return with(Table.of("leaves", Page.class), Page::text).build();
    }

    static StateMachine<?> renamed() {
        Table<Page> leaves = Table.of("leaves", Page.class).formerly("pages");
        return diaries()
                .table(leaves)
                .index(leaves.index("text", Page::text))
                .kind("watches", "clocks", clocks())
                .build();
    }

    static StateMachine<?> dropping() {
        return diaries().droppingTable("pages").droppingKind("clocks").build();
    }

    static Application start(Object definition) {
        return Application.start(definition, Diaries.class.getClassLoader());
    }

    /** Starts a release with an application.conf, which it writes into a new directory. */
    static Application start(Object definition, Path directory, String config) throws IOException {
        Files.writeString(Files.createDirectory(directory).resolve("application.conf"), config);
        return Application.start(
                definition, new URLClassLoader(new URL[] {directory.toUri().toURL()}, Diaries.class.getClassLoader()));
    }

    static FoldedService filled(Application release, int shards, int level) {
        FoldedService service = new FoldedService(release, DataFiles.layout(shards), new Random(1), level);
        service.ask(service.shardOf("ann"), null, new Write("ann", "Monday"));
        service.ask(service.shardOf("ann"), null, new Write("ann", "x".repeat(600)));
        service.ask(service.shardOf("hall"), "once", new Wind("hall"));
        return service;
    }
}
