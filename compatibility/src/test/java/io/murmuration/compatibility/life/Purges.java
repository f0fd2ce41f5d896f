package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.compatibility.life.Application.Sale;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Deletes a row with an indexed secret, and purges. No file of a node may then contain the secret. */
final class Purges {
    static final List<Variant> ALL = List.of(
            new Variant("purge-row", life -> purge(life, life.callers::cancel)),
            new Variant("purge-entity", life -> purge(life, sale -> life.callers.forget(sale.customer()))));

    /** It repeats nothing, so compression leaves it as it is. */
    private static final String SECRET = "Vb9HgTy4LmQzXw7Kj";

    private Purges() {}

    private static void purge(Life life, Consumer<Sale> delete) {
        // A purge waits only for an archiver that has reached the replica since its restart.
        life.archiving.awaitRestorable(Instant.now());
        Sale sale = life.callers.sale(SECRET);
        life.callers.place(sale);
        life.anyNode().snapshot();
        delete.accept(sale);
        assertThat(filesWithSecret(life.cluster.data().toFile())).isNotEmpty();

        life.cluster
                .admin("purge --service " + Application.NAME + " --timeout " + TIMEOUT.toSeconds())
                .succeeds();

        assertThat(filesWithSecret(life.cluster.data().toFile())).isEmpty();
    }

    private static List<File> filesWithSecret(File file) {
        File[] children = file.listFiles();
        if (children != null) {
            return Stream.of(children)
                    .flatMap(child -> filesWithSecret(child).stream())
                    .toList();
        }
        try {
            return Files.readString(file.toPath(), ISO_8859_1).contains(SECRET) ? List.of(file) : List.of();
        } catch (NoSuchFileException deletedMeanwhile) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
