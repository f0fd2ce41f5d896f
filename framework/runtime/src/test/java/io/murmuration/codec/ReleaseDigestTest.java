package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReleaseDigestTest {
    private static final Map<String, String> SHOP = Map.of("shop/Order.class", "order", "shop/Helper.class", "one");
    private static final Map<String, String> CHANGED = Map.of("shop/Order.class", "order", "shop/Helper.class", "two");

    @TempDir
    Path root;

    private URL directory(String name, Map<String, String> files) throws IOException {
        for (var file : files.entrySet()) {
            Path path = root.resolve(name).resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        return root.resolve(name).toUri().toURL();
    }

    private URL jar(String name, Map<String, String> files) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(root.resolve(name)))) {
            for (var file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue().getBytes(UTF_8));
            }
        }
        return root.resolve(name).toUri().toURL();
    }

    private static String digest(String settings, ClassLoader loader) {
        return new ReleaseDigest(ConfigFactory.parseString(settings), loader, List.of(String.class))
                .get()
                .join();
    }

    private static String digest(URL... path) {
        return digest("", new URLClassLoader(path, null));
    }

    @Test
    void theSameClassesHaveOneDigestHoweverTheyAreInstalled() throws IOException {
        URL library = jar("library.jar", Map.of("Library.class", "library"));
        URL settings = directory("conf", Map.of("application.conf", "node = n1"));

        assertThat(digest(directory("a", SHOP), library))
                .isNotEmpty()
                .isEqualTo(digest(settings, library, directory("with space", SHOP)))
                .isEqualTo(digest(jar("shop.jar", SHOP), library));
    }

    @Test
    void aHelperALibraryAParentAndAnAliasEachChangeIt() throws IOException {
        URL shop = directory("a", SHOP);
        URL[] path = {shop};
        jar("listed.jar", CHANGED);

        assertThat(List.of(
                        digest(shop),
                        digest(directory("b", CHANGED)),
                        digest(shop, jar("library.jar", Map.of("Library.class", "1"))),
                        digest(shop, jar("library.jar", Map.of("Library.class", "2"))),
                        digest(shop, jar("lists.jar", Map.of("META-INF/MANIFEST.MF", "Class-Path: listed.jar\n"))),
                        digest("", new URLClassLoader(path, ClassLoader.getSystemClassLoader())),
                        digest(
                                "pekko.serialization.jackson.murmuration-cbor.aliases.Old = New",
                                new URLClassLoader(path, null))))
                .doesNotHaveDuplicates()
                .doesNotContain("");
    }

    private static String decoding(String settings, String declared, URL... path) {
        return new ReleaseDigest(ConfigFactory.parseString(settings), new URLClassLoader(path, null), List.of())
                .ofDecoding(List.of(declared))
                .join();
    }

    @ParameterizedTest
    @EnumSource(Locale.Category.class)
    @ResourceLock(Resources.LOCALE)
    void eachDefaultLocaleChangesTheDigestOfDecoding(Locale.Category category) throws IOException {
        URL shop = directory("a", SHOP);
        String plain = decoding("", "", shop);
        Locale before = Locale.getDefault(category);
        Locale.setDefault(
                category,
                new Locale.Builder().setLocale(before).setVariant("other").build());
        try {
            assertThat(decoding("", "", shop)).isNotEqualTo(plain);
        } finally {
            Locale.setDefault(category, before);
        }
    }

    @Test
    void resourcesSettingsAndDeclarationsChangeTheDigestOfDecoding() throws IOException {
        URL shop = directory("a", SHOP);
        String plain = decoding("", "", shop);

        assertThat(decoding("murmuration.node = n2", "", shop, directory("conf", Map.of("application.conf", "n2"))))
                .isEqualTo(plain);
        assertThat(List.of(
                        plain,
                        decoding("", "", directory("b", CHANGED)),
                        decoding("", "", shop, jar("schemas.jar", Map.of("order.avsc", "1"))),
                        decoding("", "", shop, jar("schemas.jar", Map.of("order.avsc", "2"))),
                        decoding("", "", shop, directory("schemas", Map.of("order.avsc", "1"))),
                        decoding("", "", shop, directory("schemas", Map.of("order.avsc", "22"))),
                        decoding("pekko.actor.serialization-identifiers.Own = 99", "", shop),
                        decoding("", "index by-mail", shop)))
                .doesNotHaveDuplicates()
                .doesNotContain("");
        assertThat(decoding("", "", URI.create("jrt:/java.base/").toURL())).isEmpty();
    }

    @Test
    void aNestedJarCountsThroughItsOuterOne() throws IOException {
        URLStreamHandler unopened = new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL url) {
                throw new AssertionError();
            }
        };
        String first = jar("first app.jar", Map.of("BOOT-INF/lib/a.jar", "1")).getPath();
        String copy = jar("copy.jar", Map.of("BOOT-INF/lib/a.jar", "1")).getPath();
        String second = jar("second.jar", Map.of("BOOT-INF/lib/a.jar", "2")).getPath();

        assertThat(digest(URL.of(URI.create("jar:nested:" + first + "/!BOOT-INF/lib/a.jar!/"), unopened)))
                .isNotEmpty()
                .isEqualTo(digest(URL.of(URI.create("jar:file:" + copy + "!/BOOT-INF/lib/a.jar!/"), unopened)))
                .isNotEqualTo(digest(URL.of(URI.create("jar:nested:" + second + "/!BOOT-INF/lib/a.jar!/"), unopened)));
    }

    @Test
    void classesThatCannotBeListedLeaveNoDigest() throws IOException {
        URL[] path = {directory("a", SHOP)};
        Path damaged = Files.writeString(root.resolve("damaged.jar"), "no archive");

        assertThat(digest("", new URLClassLoader(path, new ClassLoader(null) {})))
                .isEmpty();
        assertThat(digest(path[0], damaged.toUri().toURL())).isEmpty();
        assertThat(digest(URI.create("jrt:/java.base/").toURL())).isEmpty();
    }
}
