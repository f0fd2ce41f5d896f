package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;

/**
 * Refuses an older Jackson than that of the build. Older versions decode some stored values differently, such as dates
 * with a locale and network addresses, so replicas could diverge.
 */
public final class JacksonVersion {
    /** The minor version in the property {@code jackson.version} of the build. */
    static final int MINOR_MIN = 23;

    private JacksonVersion() {}

    /** Throws an {@link IllegalStateException} with the remedy if a module that encodes values is too old. */
    public static void requireSupported() {
        requireSupported(PackageVersion.VERSION);
        requireSupported(com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION);
        requireSupported(com.fasterxml.jackson.dataformat.cbor.PackageVersion.VERSION);
    }

    static void requireSupported(Version module) {
        if (module.getMinorVersion() < MINOR_MIN) {
            throw new IllegalStateException(module.getArtifactId() + " " + module
                    + " is not supported: Murmuration needs Jackson 2." + MINOR_MIN + " or newer. Import"
                    + " io.murmuration:murmuration-bom in dependencyManagement, before any other BOM, and name no"
                    + " version of Jackson 2 yourself. That also overrides the version of Spring Boot's parent.");
        }
    }
}
