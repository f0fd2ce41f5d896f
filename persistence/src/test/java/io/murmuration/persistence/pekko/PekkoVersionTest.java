package io.murmuration.persistence.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ties the list of tested Pekko versions to the build. */
@Tag("pekko-internals")
final class PekkoVersionTest {
    @Test
    void listsExactlyTheVersionsThatTheBuildRuns() throws Exception {
        assertThat(PekkoVersion.TESTED)
                .containsExactly(
                        property("pekko.oldest.version"), property("pekko.version"), property("pekko.newest.version"));
    }

    @Test
    void runsOnTheVersionThatTheBuildWasGiven() throws Exception {
        assertThat(PekkoVersion.current())
                .isEqualTo(System.getProperty("pekko.version", property("pekko.version")))
                .isIn(PekkoVersion.TESTED);
        if ("pekko-internals".equals(System.getProperty("test.tags"))) {
            assertThat(PekkoVersion.current()).isNotEqualTo(property("pekko.version"));
        }
    }

    private static String property(String name) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new File("../pom.xml"))
                .getElementsByTagName(name)
                .item(0)
                .getTextContent();
    }
}
