package io.murmuration.persistence.pekko;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether Murmuration may run on the Pekko version on the class path. Thread-safe. */
public final class PekkoVersion {
    /** The property {@code pekko.version} of the build. */
    static final String TESTED = "1.7.1";

    /** Ends every message about Pekko's version. */
    static final String REMEDY = "Use Pekko " + TESTED
            + ": import io.murmuration:murmuration-bom in dependencyManagement, and name no version of Pekko yourself.";

    private static final Logger LOG = LoggerFactory.getLogger(PekkoVersion.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private PekkoVersion() {}

    /** {@return the version of the Pekko on the class path} */
    public static String current() {
        return org.apache.pekko.Version.current();
    }

    /**
     * Warns once per process of a newer Pekko 1.x. A milestone precedes the version that it leads to. Call this before
     * using any of Pekko's internals.
     *
     * @throws IllegalStateException if Pekko is older than the tested version, or has another major version
     */
    public static void requireSupported() {
        String version = current();
        if (version.equals(TESTED)) {
            return;
        }
        if (!version.startsWith("1.") || new Version(version).compareTo(new Version(TESTED)) < 0) {
            throw new IllegalStateException("Pekko " + version + " is not supported: Murmuration needs Pekko 1.x, "
                    + TESTED + " or newer. " + REMEDY);
        }
        if (!WARNED.getAndSet(true)) {
            LOG.warn(
                    "Murmuration is not tested with Pekko {}. It uses some of Pekko's internals, and reports each"
                            + " difference that it detects. {}",
                    version,
                    REMEDY);
        }
    }
}
