package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each package of a library is either API or internal. */
final class PublicApiTest {
    /** A new package of a library fails this test until it is named here, or as API in the root POM. */
    private static final Pattern INTERNAL = Pattern.compile("io\\.murmuration\\.("
            + "(actor|codec|core|data|pekko|rocksdb|security)" // with their subpackages
            + "|(http\\.json|machine\\.internal|spring\\.(offline|settings))" // likewise
            + "|(bootstrap|persistence|sharding|testkit\\.sim|tool)\\.[a-z]+" // only the subpackages
            + ")\\..+");

    private static final Pattern API_PACKAGE = Pattern.compile("<include>(io/murmuration[\\w/]*)/\\*\\.java</include>");

    @Test
    void theJavadocCoversExactlyThePackagesThatAreNotInternal() throws IOException {
        Set<String> packages = new TreeSet<>();
        for (Path module : CurrentBuild.libraries(Release.CHECKOUT)) {
            Path root = module.resolve("src/main/java");
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(Files::isRegularFile)
                        .map(file -> root.relativize(file.getParent()).toString())
                        .forEach(directory -> packages.add(directory.replace(File.separatorChar, '.')));
            }
        }

        assertThat(packages)
                .filteredOn(name -> !INTERNAL.matcher(name + ".Type").matches())
                .containsExactlyInAnyOrderElementsOf(API_PACKAGE
                        .matcher(Files.readString(Release.CHECKOUT.resolve("pom.xml")))
                        .results()
                        .map(include -> include.group(1).replace('/', '.'))
                        .toList());
    }
}
