package io.murmuration.http;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.FeedCursor;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.cbor.DataClass;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.CellText;
import io.murmuration.codec.json.TimeInput;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.FairShare;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.spi.GroupHost;
import io.murmuration.spi.HttpMemory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The module stays on the public APIs of the framework and of Pekko, and its JSON layer knows nothing of HTTP. */
@Tag("extended")
@Tag("cpu")
final class HttpArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(HttpApi.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void usesOnlyTheInternalsThatTheFrameworkSharesWithIt() {
        classes()
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage("io.murmuration..")
                        .or(resideInAnyPackage(
                                "io.murmuration",
                                "io.murmuration.machine",
                                "io.murmuration.security",
                                "io.murmuration.http.."))
                        .or(belongToAnyOf(
                                SealedTypes.class,
                                DataClass.class,
                                Parsers.class,
                                TimeInput.class,
                                CellText.class,
                                BadValue.class,
                                ValueJson.class,
                                ClientDetails.class,
                                ApplicationErrors.class,
                                FairShare.class,
                                FromCaller.class,
                                Partitions.class,
                                RefusalCause.class,
                                ClientFeed.class,
                                FeedCursor.class,
                                FeedOffset.class,
                                GroupHost.class,
                                HttpMemory.class)))
                .check(CLASSES);
    }

    @Test
    void usesNoneOfPekkosInternals() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.pekko..impl..", "org.apache.pekko..internal..")
                .orShould()
                .dependOnClassesThat()
                .areAnnotatedWith("org.apache.pekko.annotation.InternalApi")
                .check(CLASSES);
    }

    @Test
    void theJsonLayerStandsAlone() {
        noClasses()
                .that()
                .resideInAPackage("io.murmuration.http.json")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.murmuration.http", "org.apache.pekko..")
                .check(CLASSES);
    }
}
