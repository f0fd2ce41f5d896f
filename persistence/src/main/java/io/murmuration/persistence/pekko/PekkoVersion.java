package io.murmuration.persistence.pekko;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether Murmuration may run on the Pekko version on the class path. Thread-safe. */
public final class PekkoVersion {
    /** The oldest, the default and the newest version in the properties of the build. */
    static final List<String> TESTED = List.of("1.7.1");

    /** Ends every message about Pekko's version. */
    static final String REMEDY = "Use Pekko " + String.join(" or ", TESTED)
            + ": import org.apache.pekko:pekko-bom_2.13 of that version in dependencyManagement.";

    private static final Logger LOG = LoggerFactory.getLogger(PekkoVersion.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private PekkoVersion() {}

    /** {@return the version of the Pekko on the class path} */
    public static String current() {
        return Version.current();
    }

    /**
     * Warns once per process of an untested Pekko 1.x. A milestone or snapshot belongs to the major version that it
     * leads to, and is never tested. Call this before using any of Pekko's internals.
     *
     * @throws IllegalStateException if Pekko has another major version
     */
    public static void requireSupported() {
        String version = current();
        if (!version.startsWith("1.")) {
            throw new IllegalStateException("Pekko " + version + " is not supported: Murmuration needs Pekko 1.x, "
                    + TESTED.get(0) + " or newer. " + REMEDY);
        }
        if (!TESTED.contains(version) && !WARNED.getAndSet(true)) {
            LOG.warn(
                    "Murmuration is not tested with Pekko {}. It uses some of Pekko's internals, and reports each"
                            + " difference that it detects. {}",
                    version,
                    REMEDY);
        }
    }
}
