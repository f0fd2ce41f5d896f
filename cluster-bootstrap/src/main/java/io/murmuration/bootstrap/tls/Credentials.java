package io.murmuration.bootstrap.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/**
 * The content of a certificate file, a key file and a CA file. Equal if the content is equal.
 *
 * @param file the certificate file, for error messages
 * @param chain the certificate, followed by any intermediate certificates
 * @param key the certificate's private key
 * @param authorities the trusted certificates
 */
record Credentials(Path file, List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /** Reads the files. Throws an IllegalArgumentException unless the key matches and the certificate is valid now. */
    static Credentials read(Path certificate, Path key, Path ca) {
        List<X509Certificate> chain = PemFiles.certificates("certificate", certificate);
        X509Certificate own = chain.get(0);
        PrivateKey privateKey = PemFiles.privateKey(key, own.getPublicKey());
        if (!matches(privateKey, own.getPublicKey())) {
            throw new IllegalArgumentException("The TLS key file " + key + " does not match the first certificate in "
                    + certificate + " (" + own.getSubjectX500Principal() + "). Use the key that the certificate was"
                    + " issued for.");
        }
        Credentials credentials = new Credentials(certificate, chain, privateKey, PemFiles.certificates("CA", ca));
        credentials.requireCurrent();
        return credentials;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    /** Throws unless a node with the same CA file would accept this certificate from a server and from a client. */
    void requireValidForNode() {
        X509Certificate[] presented = chain.toArray(X509Certificate[]::new);
        try {
            X509TrustManager trust = SslContexts.trustManager(authorities);
            trust.checkServerTrusted(presented, "UNKNOWN"); // the key exchange that the JDK reports for TLS 1.3
            trust.checkClientTrusted(presented, key.getAlgorithm());
        } catch (CertificateException rejected) {
            throw new IllegalArgumentException(
                    "Other nodes would reject the TLS certificate " + file + " (" + rejected.getMessage()
                            + "). It was issued by " + certificate().getIssuerX500Principal()
                            + ", and the CA file has "
                            + authorities.stream()
                                    .limit(5)
                                    .map(X509Certificate::getSubjectX500Principal)
                                    .toList()
                            + ". Use a certificate from one of these authorities, followed by any intermediate"
                            + " certificates, that allows both serverAuth and clientAuth.",
                    rejected);
        }
    }

    private void requireCurrent() {
        Instant now = Instant.now();
        Instant from = certificate().getNotBefore().toInstant();
        Instant until = certificate().getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new IllegalArgumentException("The TLS certificate " + file + " expired at " + until + ". Renew it.");
        }
        if (now.isBefore(from)) {
            throw new IllegalArgumentException("The TLS certificate " + file + " is not valid before " + from
                    + ", and it is now " + now + ". Check the clocks of this machine and of the issuer.");
        }
    }

    private static boolean matches(PrivateKey key, PublicKey certified) {
        String algorithm = switch (certified.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
            default ->
                throw new IllegalArgumentException("The TLS certificate has a key of type " + certified.getAlgorithm()
                        + ", which is not supported. Use an RSA, EC or Ed25519 key.");
        };
        byte[] data = certified.getEncoded(); // Any data will do, but EdDSA needs some.
        Signature signature;
        byte[] signed;
        try {
            signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(data);
            signed = signature.sign();
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalArgumentException(
                    "The JDK cannot sign with the TLS key (" + unsupported.getMessage()
                            + "). Use an RSA key, an Ed25519 key, or an EC key on the curve P-256, P-384 or P-521.",
                    unsupported);
        }
        try {
            signature.initVerify(certified);
            signature.update(data);
            return signature.verify(signed);
        } catch (GeneralSecurityException mismatch) {
            return false;
        }
    }

    /** Omits the private key. */
    @Override
    public String toString() {
        return "subject=\"" + certificate().getSubjectX500Principal() + "\" serial="
                + certificate().getSerialNumber().toString(16) + " expires="
                + certificate().getNotAfter().toInstant() + " authorities=" + authorities.size();
    }
}
