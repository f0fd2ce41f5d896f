package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.core.model.hash.Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Escapes unpaired surrogates, which UTF-8 cannot represent. A string that is cut inside an emoji has one. */
public final class EscapingGenerator extends JsonGeneratorDelegate {

    private static final String ESCAPE = "\\u";
    private static final int DIGITS = 4;

    public EscapingGenerator(JsonGenerator target) {
        super(target, false);
    }

    /** The SHA-256 of a value's encoding, which is not held in memory. */
    public static byte[] digest(ObjectMapper mapper, WriteMode mode, Object value) throws IOException {
        MessageDigest digest = Digest.sha256();
        OutputStream bytes = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
        try (JsonGenerator out = new EscapingGenerator(mapper.createGenerator(bytes))) {
            mapper.writer().withAttribute(WriteMode.class, mode).writeValue(out, value);
        }
        return digest.digest();
    }

    public static boolean needsEscaping(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isUnpaired(text, i)) {
                return true;
            }
        }
        return false;
    }

    /** Reverses the escaping that {@link #writeString(String)} applies to a string that it tags. */
    static String unescape(String escaped) {
        StringBuilder text = new StringBuilder(escaped.length());
        int at = 0;
        while (at < escaped.length()) {
            if (escaped.startsWith(ESCAPE, at)) {
                at += ESCAPE.length() + DIGITS;
                text.append((char) HexFormat.fromHexDigits(escaped, at - DIGITS, at));
            } else {
                text.append(escaped.charAt(at++));
            }
        }
        return text.toString();
    }

    @Override
    public void writeString(@Nullable String text) throws IOException {
        if (text == null || !needsEscaping(text)) {
            super.writeString(text);
            return;
        }
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            if (letter == '\\' || isUnpaired(text, i)) {
                escaped.append(ESCAPE).append(HexFormat.of().toHexDigits(letter));
            } else {
                escaped.append(letter);
            }
        }
        CborTags.write(this, CborTags.ESCAPED_TEXT);
        super.writeString(escaped.toString());
    }

    @Override
    public void writeString(char[] text, int offset, int length) throws IOException {
        writeString(new String(text, offset, length));
    }

    private static boolean isUnpaired(String text, int at) {
        char letter = text.charAt(at);
        if (Character.isHighSurrogate(letter)) {
            return at + 1 == text.length() || !Character.isLowSurrogate(text.charAt(at + 1));
        }
        return Character.isLowSurrogate(letter) && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
    }
}
