package io.murmuration.security;

import com.hierynomus.asn1.ASN1InputStream;
import com.hierynomus.asn1.encodingrules.der.DERDecoder;
import com.hierynomus.asn1.types.constructed.ASN1Sequence;
import com.hierynomus.asn1.types.string.ASN1OctetString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;

/** Reads certificates and private keys from PEM files. Error messages name the file but never quote its content. */
public final class PemFiles {
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** Tools write text and other blocks around the wanted block, which Pekko's decoder does not accept. */
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ([A-Z]+ )?PRIVATE KEY-----.*?-----END [A-Z ]+-----", Pattern.DOTALL);

    /** Also matches a block that is cut off, so that a partly written file is rejected. */
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?");

    private static final Pattern SINGLE_BLOCK =
            Pattern.compile("-----BEGIN [A-Z ]+-----[^-]*-----END [A-Z ]+-----\\s*");

    private PemFiles() {}

    /**
     * Returns the certificates in a file, in order; at least one.
     *
     * @param purpose the file's name in errors: "certificate" or "CA"
     */
    public static List<X509Certificate> certificates(String purpose, Path file) {
        List<X509Certificate> certificates = new ArrayList<>();
        String text = text(purpose, file);
        Matcher block = CERTIFICATE.matcher(text);
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            while (block.find()) {
                certificates.add((X509Certificate) factory.generateCertificate(
                        new ByteArrayInputStream(block.group().getBytes(StandardCharsets.ISO_8859_1))));
            }
        } catch (CertificateException corrupt) {
            throw new IllegalArgumentException(
                    "The TLS " + purpose + " file " + file + " is truncated or corrupt (" + corrupt.getMessage()
                            + "). Replace it.",
                    corrupt);
        }
        if (certificates.isEmpty() && !certificates.addAll(inOtherFormats(text))) {
            throw new IllegalArgumentException("The TLS " + purpose + " file " + file + " contains no certificate."
                    + " It must be in PEM format, with a line -----BEGIN CERTIFICATE-----.");
        }
        return List.copyOf(certificates);
    }

    /** The JDK also reads DER and PKCS#7. */
    private static List<X509Certificate> inOtherFormats(String text) {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException none) {
            return List.of();
        }
    }

    /** Returns the first private key in a file. The certificate's public key supplies the algorithm and the curve. */
    public static PrivateKey privateKey(Path file, PublicKey certified) {
        Matcher block = KEY.matcher(text("key", file));
        if (!block.find()) {
            throw new IllegalArgumentException("The TLS key file " + file + " contains no complete private key. It"
                    + " must be in PEM format, with a line such as -----BEGIN PRIVATE KEY-----.");
        }
        if (block.group().contains("BEGIN ENCRYPTED") || block.group().contains("4,ENCRYPTED")) {
            throw new IllegalArgumentException("The TLS key file " + file + " is encrypted. Remove the passphrase"
                    + " with: openssl pkey -in " + file + " -out NEW_FILE");
        }
        try {
            PEMDecoder.DERData der = PEMDecoder.decode(block.group());
            if (der.label().equals("PRIVATE KEY")) {
                return KeyFactory.getInstance(certified.getAlgorithm())
                        .generatePrivate(new PKCS8EncodedKeySpec(der.bytes()));
            }
            return der.label().equals("EC PRIVATE KEY") && certified instanceof ECPublicKey curve
                    ? sec1Key(der.bytes(), curve)
                    : DERPrivateKeyLoader.load(der);
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            throw new IllegalArgumentException(
                    "The TLS key file " + file + " does not match the certificate, which needs an "
                            + certified.getAlgorithm() + " key, or it is corrupt. Use the key that the certificate"
                            + " was issued for.",
                    unusable);
        }
    }

    /** Whether a file consists of one PEM block and nothing else. */
    public static boolean isSingleBlock(Path file) {
        return SINGLE_BLOCK.matcher(text("PEM", file)).matches();
    }

    /** The private value is the second field of an ECPrivateKey (RFC 5915, section 3). */
    private static PrivateKey sec1Key(byte[] der, ECPublicKey curve) throws IOException, GeneralSecurityException {
        try (ASN1InputStream in = new ASN1InputStream(new DERDecoder(), der)) {
            ASN1Sequence fields = in.readObject();
            BigInteger value = new BigInteger(1, ((ASN1OctetString) fields.get(1)).getValue());
            return KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(value, curve.getParams()));
        }
    }

    private static String text(String purpose, Path file) {
        String subject = "The TLS " + purpose + " file " + file;
        if (file.toString().contains("-----BEGIN")) {
            throw new IllegalArgumentException("The TLS " + purpose + " setting contains PEM text instead of a path."
                    + " Write the text to a file, and set the path of that file.");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(subject + " does not exist. Correct the path.", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException(
                    subject + " is not readable by this user. Correct its permissions.", denied);
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    subject + " cannot be read (" + failure.getMessage() + "). Correct the path.", failure);
        }
    }
}
