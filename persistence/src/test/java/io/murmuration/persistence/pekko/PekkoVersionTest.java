package io.murmuration.persistence.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

final class PekkoVersionTest {
    @Test
    void theTestedVersionIsTheOneThatTheBuildDeclaresAndRuns() throws Exception {
        assertThat(PekkoVersion.TESTED).isEqualTo(property("pekko.version")).isEqualTo(PekkoVersion.current());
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
