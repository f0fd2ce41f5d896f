package io.murmuration.examples.bank.ledger;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Converts between the ids that people write, in any script, and the ASCII ids that the ledger stores. An ASCII id is
 * stored as it is, and any other as {@code xu--}, the Punycode of its NFC form, and a checksum. That is a stored
 * format. The checksum keeps an ASCII id such as {@code xu--min}, which happens to be Punycode, from being decoded.
 *
 * <p>No command or fold uses this class. So every release can apply every command, and replicas agree whichever version
 * of Unicode their JDKs implement.
 */
public enum Names {
    /** The ids of accounts. */
    ACCOUNT(
            BankCommand.ACCOUNT.asMatchPredicate(),
            "1 to 64 letters, digits, hyphens and underscores, or fewer if they are not all ASCII"),

    /** The ids of payments, which are their idempotency keys. */
    PAYMENT(
            BankCommand::isPaymentId,
            "1 to 128 printable ASCII characters, or fewer with letters and digits of other scripts");

    private static final String PREFIX = "xu--";
    private static final int CHECKSUM_DIGITS = 4;
    private static final int CHECKSUMS = 36 * 36 * 36 * 36;

    /** Bounds the work for any input. No valid id is longer, even if it is decomposed. */
    private static final int LENGTH_MAX = 4 * BankCommand.PAYMENT_ID_MAX;

    /** A combining mark must follow a letter or another mark. */
    private static final Pattern TEXT = Pattern.compile("(?:[ -~\\p{L}\\p{Nd}]|(?<=[\\p{L}\\p{M}])[\\p{Mn}\\p{Mc}])++");

    /** The letters and marks that Unicode lists as default ignorable: fillers, joiners and variation selectors. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\x{34F}\\x{115F}\\x{1160}\\x{17B4}\\x{17B5}"
            + "\\x{180B}-\\x{180F}\\x{3164}\\x{FE00}-\\x{FE0F}\\x{FFA0}\\x{E0100}-\\x{E01EF}]");

    @SuppressWarnings("ImmutableEnumChecker") // both predicates are stateless
    private final Predicate<String> storable;

    private final String rule;

    Names(Predicate<String> storable, String rule) {
        this.storable = storable;
        this.rule = rule;
    }

    /** {@return what a valid id consists of, for an error message} */
    public String rule() {
        return rule;
    }

    /** {@return whether a text is an id, as written or as stored} */
    public boolean isValid(String text) {
        if (isAscii(text)) {
            return storable.test(text);
        }
        return text.length() <= LENGTH_MAX
                && text.strip().length() == text.length()
                && TEXT.matcher(text).matches()
                && !INVISIBLE.matcher(text).find()
                && storable.test(stored(text));
    }

    /** {@return the form in which the ledger stores a valid id} */
    public static String stored(String id) {
        String normalized = Normalizer.normalize(id, Normalizer.Form.NFC);
        if (isAscii(normalized)) {
            return normalized;
        }
        String encoded = Punycode.encode(normalized);
        CRC32 crc = new CRC32();
        crc.update(encoded.getBytes(StandardCharsets.US_ASCII));
        // The added digit keeps the leading zeros.
        return PREFIX
                + encoded
                + Long.toString(CHECKSUMS + crc.getValue() % CHECKSUMS, 36).substring(1);
    }

    /** {@return the form in which people read a valid id, which is equal for all ways to write that id} */
    public String shown(String id) {
        String stored = stored(id);
        int end = stored.length() - CHECKSUM_DIGITS;
        String decoded = stored.startsWith(PREFIX) && end > PREFIX.length()
                ? Punycode.decode(stored.substring(PREFIX.length(), end))
                : null;
        return decoded != null && isValid(decoded) && stored(decoded).equals(stored) ? decoded : stored;
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 128);
    }
}
