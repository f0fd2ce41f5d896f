package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to build a {@link CdsArchive} of the classes that earlier children loaded, which nearly halves the
 * startup work of later ones. It is built again when children keep loading classes that it lacks, such as those of an
 * HTTP server. If it is missing or the JVM refuses it, a child starts normally. Thread-safe.
 */
final class SharedClasses {
    /**
     * Shared by all children of this JVM, which have the same class path. Building a node's archive again takes about
     * as long as loading this many classes without it.
     */
    static final SharedClasses OF_CHILDREN = new SharedClasses(60_000, System.getProperty("test.cds.directory"));

    /** The number of children after which the archive is built. It costs about as much as seven starts save. */
    private static final int CHILDREN_MIN = 3;

    private final int missesMin;
    private final @Nullable String sharedDirectory;
    /** The class lists of the children since the last look at them. */
    private final List<Path> lists = new ArrayList<>();
    /** The lines of all class lists, in the order of loading. */
    private final Set<String> loaded = new LinkedHashSet<>();

    private @Nullable CdsArchive archive;
    private int misses;
    private boolean failed;

    /**
     * Builds another archive once the children, taken together, have missed the last one {@code missesMin} times.
     *
     * @param sharedDirectory where this project's build keeps the archive for all its test JVMs; null for an archive
     *     that is deleted when this JVM exits
     */
    SharedClasses(int missesMin, @Nullable String sharedDirectory) {
        this.missesMin = missesMin;
        this.sharedDirectory = sharedDirectory;
    }

    /** The next child's class path options, which use the archive and record the classes that the child loads. */
    synchronized List<String> options() {
        List<String> options = new ArrayList<>();
        String classPath = System.getProperty("java.class.path");
        if (!failed) {
            try {
                if (archive == null) {
                    archive = sharedDirectory == null
                            ? CdsArchive.temporary(classPath)
                            : CdsArchive.sharedIn(Path.of(sharedDirectory), classPath);
                }
                Path list = archive.temporaryFile(".classes");
                lists.add(list);
                options.add("-XX:DumpLoadedClassList=" + list);
            } catch (IOException e) {
                fail(e);
            }
        }
        options.addAll(archive == null ? List.of("-cp", classPath) : archive.options());
        return options;
    }

    /** Builds an archive if that pays off, which takes seconds. Call it before starting more children. */
    synchronized void make() {
        if (failed || archive == null || lists.size() < CHILDREN_MIN) {
            return;
        }
        try {
            readLists(archive.classes());
            if (!archive.exists() || misses >= missesMin) {
                archive.add(loaded);
                misses = 0;
            }
        } catch (IOException e) {
            fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readLists(Set<String> archived) throws IOException {
        for (Path list : lists) {
            String text = Files.exists(list) ? Files.readString(list, StandardCharsets.ISO_8859_1) : "";
            // A child may have been killed in the middle of a line. Ids are only valid within one list, and only the
            // classes of custom loaders, which have a source, refer to them.
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> !line.contains(" source: "))
                    .forEach(line -> noteLoaded(line.split(" id: ", 2)[0], archived));
            Files.deleteIfExists(list);
        }
        lists.clear();
    }

    /** Lines that start with {@code @} describe lambdas and method handles. */
    private void noteLoaded(String line, Set<String> archived) {
        loaded.add(line);
        if (!line.startsWith("@") && !archived.contains(line)) {
            misses++;
        }
    }

    private void fail(IOException e) {
        System.err.println("Child JVMs start without a new CDS archive: " + e);
        failed = true;
    }
}
