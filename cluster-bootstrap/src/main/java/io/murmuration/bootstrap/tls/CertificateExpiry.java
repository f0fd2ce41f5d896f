package io.murmuration.bootstrap.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides when one certificate of a node's files needs renewal, and words the warning.
 *
 * @param setting the last part of the key that names the file, such as "certificate" or "ca"
 * @param file the file that contains the certificate
 * @param certificate the certificate
 */
record CertificateExpiry(String setting, Path file, X509Certificate certificate) {
    /** The last tenth of a root's lifetime would be a year of warnings. */
    private static final Duration NOTICE_MAX = Duration.ofDays(60);

    static List<CertificateExpiry> of(String setting, Path file, List<X509Certificate> certificates) {
        return certificates.stream()
                .map(certificate -> new CertificateExpiry(setting, file, certificate))
                .toList();
    }

    Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    /** The start of the last tenth of the lifetime. Automatic renewal usually happens when a third is left. */
    Instant dueAt() {
        Duration tenth = Duration.between(certificate.getNotBefore().toInstant(), expiry())
                .dividedBy(10);
        return expiry().minus(tenth.compareTo(NOTICE_MAX) < 0 ? tenth : NOTICE_MAX);
    }

    boolean isDue(Instant now) {
        return now.isAfter(dueAt());
    }

    boolean hasExpired(Instant now) {
        return now.isAfter(expiry());
    }

    String subject() {
        return certificate.getSubjectX500Principal().toString();
    }

    String serial() {
        return certificate.getSerialNumber().toString(16);
    }

    String warning(Instant now) {
        return "The TLS certificate " + file + " (" + subject() + ", serial " + serial() + ") "
                + (hasExpired(now) ? "expired" : "expires") + " at " + expiry() + ". Renew it"
                + (certificate.getBasicConstraints() < 0
                        ? "."
                        : ", or remove it from the file if no certificate depends on this authority.");
    }
}
