package io.murmuration.bootstrap.tls;

import io.murmuration.security.PemFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A certificate authority for tests. Its certificates are valid for localhost and 127.0.0.1 to 127.0.0.9. */
public final class TestAuthority {
    private static final AtomicLong SERIAL = new AtomicLong();

    /** The three PEM files of a node or a client. */
    public record Identity(Path certificate, Path key, Path ca) {
        /** The node options that turn TLS on. */
        public List<String> options() {
            return List.of(
                    "-Dmurmuration.tls.certificate=" + certificate,
                    "-Dmurmuration.tls.key=" + key,
                    "-Dmurmuration.tls.ca=" + ca);
        }

        /** Presents the certificate even if it has expired. */
        public SSLContext sslContext() {
            List<X509Certificate> chain = PemFiles.certificates("certificate", certificate);
            PrivateKey privateKey = PemFiles.privateKey(key, chain.get(0).getPublicKey());
            return SslContexts.of(new Credentials(certificate, chain, privateKey, PemFiles.certificates("CA", ca)));
        }
    }

    private final String name;
    private final KeyPair keys = keyPair("EC");
    private final X509Certificate certificate;
    private final TestAuthority root;
    private final List<X509Certificate> intermediates = new ArrayList<>();

    /** Creates a root authority. */
    public TestAuthority(String name) {
        this(name, tomorrow());
    }

    /** Creates a root authority that is valid for the two days before its expiry. */
    public TestAuthority(String name, Instant expiry) {
        this.name = name;
        this.root = this;
        this.certificate = sign(name, keys, expiry);
    }

    /** Creates an intermediate authority. */
    public TestAuthority(String name, TestAuthority parent) {
        this(name, parent, tomorrow());
    }

    /** Creates an intermediate authority that is valid for the two days before its expiry. */
    public TestAuthority(String name, TestAuthority parent, Instant expiry) {
        this.name = name;
        this.root = parent.root;
        this.certificate = parent.sign(name, keys, expiry);
        intermediates.add(certificate);
        intermediates.addAll(parent.intermediates);
    }

    /** Writes {@code SUBJECT.crt}, an EC {@code SUBJECT.key} and {@code SUBJECT-ca.crt}, replacing existing files. */
    public Identity issue(Path directory, String subject) {
        return issue(directory, subject, "EC", tomorrow());
    }

    /** Like {@link #issue(Path, String)}, with a key algorithm ("RSA", "EC" or "Ed25519") and an expiry time. */
    public Identity issue(Path directory, String subject, String algorithm, Instant expiry) {
        return issue(
                directory, subject, algorithm, expiry, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    }

    Identity issue(Path directory, String subject, String algorithm, Instant expiry, KeyPurposeId... purposes) {
        KeyPair pair = keyPair(algorithm);
        List<Object> chain = new ArrayList<>(intermediates);
        chain.add(0, sign(subject, pair, expiry, purposes));
        Identity identity = new Identity(
                directory.resolve(subject + ".crt"),
                directory.resolve(subject + ".key"),
                directory.resolve(subject + "-ca.crt"));
        write(identity.certificate(), chain);
        write(
                identity.key(),
                List.of(new PemObject("PRIVATE KEY", pair.getPrivate().getEncoded())));
        trust(identity.ca(), root);
        return identity;
    }

    /** Replaces a CA file with the certificates of these authorities. */
    public static void trust(Path file, TestAuthority... authorities) {
        write(
                file,
                Stream.of(authorities).map(authority -> authority.certificate).toList());
    }

    public static Instant tomorrow() {
        return Instant.now().plus(Duration.ofDays(1));
    }

    /** Signs a certificate; one without purposes is that of an authority. */
    private X509Certificate sign(String subject, KeyPair pair, Instant expiry, KeyPurposeId... purposes) {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                new X500Name("CN=" + name),
                BigInteger.valueOf(SERIAL.incrementAndGet()),
                Date.from(expiry.minus(Duration.ofDays(2))),
                Date.from(expiry),
                new X500Name("CN=" + subject),
                pair.getPublic());
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(purposes.length == 0));
            if (purposes.length > 0) {
                builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
                builder.addExtension(Extension.subjectAlternativeName, false, loopbackNames());
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(
                            builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static GeneralNames loopbackNames() {
        GeneralName[] names = new GeneralName[10];
        names[0] = new GeneralName(GeneralName.dNSName, "localhost");
        for (int i = 1; i < names.length; i++) {
            names[i] = new GeneralName(GeneralName.iPAddress, "127.0.0." + i);
        }
        return new GeneralNames(names);
    }

    private static KeyPair keyPair(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.equals("RSA")) {
                generator.initialize(2048);
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static void write(Path file, List<?> objects) {
        StringWriter text = new StringWriter();
        try {
            try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
                for (Object object : objects) {
                    pem.writeObject(object);
                }
            }
            Files.createDirectories(file.toAbsolutePath().getParent());
            Path temporary = Files.writeString(Path.of(file + ".tmp"), text.toString());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
