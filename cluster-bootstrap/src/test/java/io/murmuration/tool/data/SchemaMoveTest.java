package io.murmuration.tool.data;

import static io.murmuration.tool.data.Diaries.FIRST;
import static io.murmuration.tool.data.Diaries.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.data.BackupOutline;
import io.murmuration.data.EntityDocuments;
import io.murmuration.data.EntityQuery;
import io.murmuration.data.release.TypeChanges;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Exports, imports and reshardings carry the description, and refuse a release that would misread the data. */
@Tag("extended")
final class SchemaMoveTest extends DataFiles {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyShardGetsTheDescriptionThatItsNodeWouldLog(boolean asJson) throws IOException {
        FoldedService moved = restored(FIRST, move(FIRST, filled(FIRST, 0, 7).backUp(next()), layout(4), asJson), 4);
        assertThat(moved.shards).allSatisfy(shard -> {
            assertThat(shard.schema().isCurrent()).isTrue();
            assertThat(shard.schema().indices().maintained()).containsOnlyKeys("pages.text");
            assertThat(shard.schema().lengthDigest()).isNotZero();
        });

        Path older = move(FIRST, filled(FIRST, 0, 6).backUp(next()), layout(0), asJson);
        assertThat(schemaOf(older)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 7})
    void undeclaredDataIsRefusedUntilItHasAnAlias(int level) throws IOException {
        FoldedService before = filled(FIRST, 0, level);
        Path backup = before.backUp(next());
        Path export = export(FIRST, backup);
        try (Application careless = Diaries.start(Diaries.withoutAlias());
                Application renamed = Diaries.start(Diaries.renamed())) {
            assertThatThrownBy(() -> export(careless, backup)).hasMessageContaining(".formerly(\"pages\")");
            assertThatThrownBy(() -> importAs(careless, export, layout(0)))
                    .hasMessageContaining(".formerly(\"pages\")");

            Path edited = Files.writeString(
                    next(),
                    Files.readString(export)
                            .replace(":\"pages\"", ":\"leaves\"")
                            .replace(":\"clocks\"", ":\"watches\""));
            for (Path file : List.of(export, edited)) {
                FoldedService after = restored(renamed, importAs(renamed, file, layout(0)), 0);
                assertThat(after.cells()).isEqualTo(before.cells());
                assertThat(new EntityDocuments(after.shards.get(0), after.codec, 1 << 20)
                                .answer(new EntityQuery("watches", "hall", "", 1)))
                        .asString()
                        .contains("\"alarms\":1", "again");
            }
        }
    }

    /** A command with --class-path replaces it. */
    @AfterEach
    void restoreTheClassLoader() {
        Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
    }

    @Test
    void kindsOfTheSameTypeCannotBeSwapped() throws IOException {
        Supplier<EntityBuilder<Long>> writes =
                () -> Entities.startingFrom(0L, Diaries.Write.class, Diaries.Write::diary)
                        .fold(Diaries.Write.class, (count, write) -> count + 1);
        Supplier<EntityBuilder<Long>> winds = () -> Entities.startingFrom(0L, Diaries.Wind.class, Diaries.Wind::clock)
                .fold(Diaries.Wind.class, (count, wind) -> count + 1);
        try (Application first =
                        Diaries.start(writes.get().kind("other", winds.get()).build());
                Application swapped =
                        Diaries.start(winds.get().kind("other", writes.get()).build())) {
            Path backup = filled(first, 0, 7).backUp(next());
            Path export = export(first, backup);
            assertThatThrownBy(() -> importAs(swapped, export, layout(0)))
                    .hasMessageContaining("Keep the first kind first");
            assertThatThrownBy(() -> move(swapped, backup, layout(2), false))
                    .hasMessageContaining("Keep the first kind first");
        }
    }

    @Test
    void droppedDataIsLeftOutAndItsNamesAreKept() throws IOException {
        Path backup = filled(FIRST, 0, 7).backUp(next());
        try (Application dropping = Diaries.start(Diaries.dropping())) {
            FoldedService erasing = restored(dropping, backup, 0);
            for (String name : List.of("pages", "/clocks")) {
                erasing.fold(0, new Payload.SchemaChanged(new SchemaChange(SchemaChange.Step.DROP, name).text()));
            }
            for (Path moved : List.of(
                    importAs(dropping, export(FIRST, backup), layout(0)),
                    move(dropping, backup, layout(0), true),
                    move(dropping, backup, layout(0), false),
                    move(dropping, erasing.backUp(next()), layout(0), true))) {
                FoldedService after = restored(dropping, moved, 0);
                assertThat(after.cells()).containsOnlyKeys("ann");
                assertThat(after.shards.get(0).managed().timers.count()).isZero();
                assertThat(after.shards.get(0).managed().keys.count()).isOne();
                assertThat(schemaOf(moved).dropped()).containsExactly("/clocks", "pages");
                assertThatThrownBy(() -> importAs(FIRST, export(dropping, moved), layout(0)))
                        .hasMessageContaining("was dropped");
            }
            assertThatThrownBy(() -> importAs(FIRST, export(dropping, backup), layout(0)))
                    .hasMessageContaining("was dropped");
        }
    }

    @Test
    void noValueIsMigratedTwiceIfTheToolLacksTheMigration() throws IOException {
        try (Application node = Diaries.start(Diaries.first(), next(), Diaries.MIGRATION)) {
            Path plain = importCsv("");
            for (Path backup : List.of(plain, move(FIRST, plain, layout(0), true))) {
                assertThatThrownBy(() -> restored(node, backup, 0)).hasMessageContaining("imported with version 1");
                assertThatThrownBy(() -> export(node, backup)).hasMessageContaining("imported with version 1");
            }
            assertThat(pagesOfAnn(node, importCsv(Diaries.MIGRATION))).isEqualTo(5L);

            Path old = move(FIRST, filled(FIRST, 0, 7).backUp(next()), layout(0), true);
            assertThat(pagesOfAnn(node, old)).isEqualTo(4L);

            Path current = filled(node, 0, 7).backUp(next());
            assertThatThrownBy(() -> move(FIRST, current, layout(2), false))
                    .hasMessageContaining("the nodes' migration");
            assertThatThrownBy(() -> importAs(FIRST, export(node, current), layout(0)))
                    .hasMessageContaining("the nodes' migration");
        }
    }

    /** The form before {@link Diaries.Page} had its text. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Page() {}

    @Test
    void aReleaseThatIgnoresAStoredFieldNeedsTheOverride() throws IOException {
        Path backup = filled(FIRST, 0, 7).backUp(next());
        var machine = Diaries.diaries()
                .table(Table.of("pages", Page.class))
                .kind("clocks", Diaries.clocks())
                .build();
        String alias = Aliases.PATH + ".\"" + getClass().getName() + "\"=" + Diaries.class.getName();
        try (Application earlier = Diaries.start(machine, next(), alias)) {
            String refusal = catchThrowable(() -> export(earlier, backup)).getMessage();
            String override = refusal.substring(refusal.indexOf(TypeHistory.OVERRIDE), refusal.indexOf("\"]") + 2);
            assertThat(override).contains(Diaries.Page.class.getName());
            assertThatThrownBy(() -> move(earlier, backup, layout(2), false)).hasMessageContaining(override);
            assertThatThrownBy(() -> importAs(earlier, export(FIRST, backup), layout(0)))
                    .hasMessageContaining(override);
            try (Application accepting = Diaries.start(machine, next(), alias + "\n" + override)) {
                assertThat(export(accepting, backup)).content().contains("ann").doesNotContain("Monday");
                Path moved = importAs(accepting, export(accepting, backup), layout(0));
                StoredSchema widenedAgain = schemaOf(backup)
                        .with(schemaOf(backup)
                                .history()
                                .withLossesOf(schemaOf(moved).history()));
                assertThat(new TypeChanges(widenedAgain, accepting.codec).droppedFields())
                        .as("the same loss after the move")
                        .hasSize(1);
            }
        }
    }

    @Test
    void dataIsNotMovedWhileAShardHasAPendingUpgrade() throws IOException {
        try (Application release = Diaries.start(Diaries.upgrading())) {
            FoldedService service = filled(release, 2, 7);
            Payload upgraded = new Payload.SchemaChanged(new SchemaChange(SchemaChange.Step.UPGRADE, "").text());
            service.failUpgrade(0);
            service.failUpgrade(1);
            service.fold(0, upgraded);
            Path backup = service.backUp(next());

            for (boolean asJson : List.of(false, true)) {
                assertThatThrownBy(() -> move(release, backup, layout(3), asJson))
                        .hasMessageContainingAll("from machine version 0.", "It has a bug.", "take the data again");
            }

            service.fold(1, upgraded);
            assertThat(restored(release, move(release, service.backUp(next()), layout(3), true), 3)
                            .cells())
                    .isEqualTo(service.cells());
        }
    }

    @Test
    void aPlainImportIsDescribedAndAtTheFloor() throws IOException {
        Path backup = importCsv("");
        assertThat(restored(FIRST, backup, 0).shards.get(0).members().featureLevel())
                .isEqualTo(FeatureLevel.FLOOR);
        assertThat(schemaOf(backup)).isNotNull();
    }

    private Path importCsv(String config) throws IOException {
        Path classes = Files.createDirectory(next());
        Files.writeString(classes.resolve("application.conf"), config);
        Path out = next();
        assertThat(new CommandLine(new ImportCommand())
                        .execute(
                                Files.writeString(next(), "id,pages\nann,5\n").toString(),
                                "--out=" + out,
                                "--name=purses",
                                "--class-path=" + classes,
                                "--definition=" + Diaries.class.getName() + ".first"))
                .isZero();
        return out;
    }

    private static Object pagesOfAnn(Application release, Path backup) throws IOException {
        return restored(release, backup, 0).ask(0, null, new Diaries.Write("ann", ""));
    }

    private static StoredSchema schemaOf(Path backup) throws IOException {
        return StoredSchema.read(BackupOutline.read(backup, FIRST.codec).cells());
    }

    private static FoldedService restored(Application release, Path backup, int shards) throws IOException {
        return new FoldedService(release, layout(shards), new Random(2)).restore(backup);
    }
}
