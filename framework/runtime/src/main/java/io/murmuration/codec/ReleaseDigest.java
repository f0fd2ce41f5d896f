package io.murmuration.codec;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies a release by all classes that its code can reach, other than the JDK's, and by the settings of its
 * serialization, which include aliases and migrations. It is empty if some classes cannot be found. The classes of each
 * loader are hashed once, in the background, when a digest is first asked for. Thread-safe.
 */
final class ReleaseDigest {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseDigest.class);

    private static final List<String> SETTINGS =
            List.of("pekko.serialization.jackson", "pekko.actor.serializers", "pekko.actor.serialization-bindings");

    private static final List<String> DECODING_SETTINGS = List.of(
            "pekko.serialization", "pekko.actor.serialization-identifiers", "pekko.actor.allow-java-serialization");

    private static final Map<ClassLoader, CompletableFuture<ClassPathDigest>> BY_LOADER = new WeakHashMap<>();

    private final Set<ClassLoader> loaders = new HashSet<>();
    private final Config config;
    private @Nullable CompletableFuture<String> digest;

    /** Covers the loader of the configuration, those of the classes, and their parents. */
    ReleaseDigest(Config config, ClassLoader configured, Collection<Class<?>> classes) {
        this.config = config;
        add(configured);
        classes.forEach(type -> add(type.getClassLoader()));
    }

    private void add(@Nullable ClassLoader loader) {
        if (loader != null && !loader.equals(ClassLoader.getPlatformClassLoader()) && loaders.add(loader)) {
            add(loader.getParent());
        }
    }

    synchronized CompletableFuture<String> get() {
        if (digest == null) {
            digest = ofLoaders(ClassPathDigest::classes).thenApply(classes -> combined(classes, SETTINGS));
        }
        return digest;
    }

    /**
     * Extends the digest by what else may change how a value is decoded or indexed: the JDK, its defaults for text and
     * time, the resources, further settings, and these lines.
     */
    CompletableFuture<String> ofDecoding(List<String> declarations) {
        String platform = String.join(
                " ",
                System.getProperty("java.vendor"),
                Runtime.version().toString(),
                Locale.getDefault().toString(),
                Locale.getDefault(Locale.Category.FORMAT).toString(),
                Locale.getDefault(Locale.Category.DISPLAY).toString(),
                TimeZone.getDefault().getID(),
                Charset.defaultCharset().name());
        return get().thenCombine(ofLoaders(ClassPathDigest::resources), (code, resources) -> {
            List<String> lines = new ArrayList<>(resources);
            lines.addAll(List.of(code, platform, ClassPathDigest.hash(declarations)));
            return combined(lines, DECODING_SETTINGS);
        });
    }

    private CompletableFuture<List<String>> ofLoaders(Function<ClassPathDigest, String> part) {
        List<CompletableFuture<ClassPathDigest>> all =
                loaders.stream().map(ReleaseDigest::of).toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        all.stream().map(CompletableFuture::join).map(part).toList());
    }

    /** Empty if any part is. */
    private String combined(List<String> parts, List<String> settings) {
        List<String> lines = new ArrayList<>(parts);
        settings.stream()
                .filter(config::hasPath)
                .forEach(path -> lines.add(path + config.getValue(path).render(ConfigRenderOptions.concise())));
        return parts.contains("") ? "" : ClassPathDigest.hash(lines);
    }

    private static CompletableFuture<ClassPathDigest> of(ClassLoader loader) {
        synchronized (BY_LOADER) {
            return BY_LOADER.computeIfAbsent(
                    loader, any -> CompletableFuture.supplyAsync(() -> hash(loader), ReleaseDigest::inBackground));
        }
    }

    private static void inBackground(Runnable job) {
        Thread thread = new Thread(job, "murmuration-release-digest");
        thread.setDaemon(true);
        thread.start();
    }

    private static ClassPathDigest hash(ClassLoader loader) {
        try {
            return ClassPathDigest.of(loader);
        } catch (IOException | RuntimeException unknown) {
            LOG.info("this release has no digest, so an invalid index needs rebuild-index ({})", unknown.toString());
            return ClassPathDigest.UNKNOWN;
        }
    }
}
