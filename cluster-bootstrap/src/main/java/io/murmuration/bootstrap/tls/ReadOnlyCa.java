package io.murmuration.bootstrap.tls;

import com.typesafe.config.Config;
import io.murmuration.security.PemFiles;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the authorities whose certificates may only read from the management port. They must be separate from the
 * cluster's, because any certificate that Artery trusts can connect as a node, whatever it says about itself.
 */
final class ReadOnlyCa {
    static final String KEY = "murmuration.admin.read-only-ca";

    private ReadOnlyCa() {}

    static Optional<Path> file(Config config) {
        return config.hasPath(KEY) && !config.getString(KEY).isBlank()
                ? Optional.of(Path.of(config.getString(KEY)))
                : Optional.empty();
    }

    /** Returns none if the key is not set. Throws an IllegalArgumentException if nodes would trust one of them. */
    static List<X509Certificate> read(Config config, Credentials node) {
        Optional<Path> file = file(config);
        if (file.isEmpty()) {
            return List.of();
        }
        List<X509Certificate> readers = PemFiles.certificates("read-only CA", file.get());
        List<X509Certificate> trusted = new ArrayList<>(node.authorities());
        trusted.addAll(node.chain());
        for (X509Certificate reader : readers) {
            for (X509Certificate authority : trusted) {
                if (reader.getPublicKey().equals(authority.getPublicKey()) || isSignedBy(reader, authority)) {
                    throw new IllegalArgumentException("The read-only CA " + reader.getSubjectX500Principal() + " in "
                            + file.get() + " is, or was issued by, the cluster's CA "
                            + authority.getSubjectX500Principal() + ", so its certificates have full access. Create a"
                            + " separate root CA for " + KEY + ".");
                }
            }
        }
        return readers;
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherIssuer) {
            return false;
        }
    }
}
