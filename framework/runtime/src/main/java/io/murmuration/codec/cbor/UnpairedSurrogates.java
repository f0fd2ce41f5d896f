package io.murmuration.codec.cbor;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.Serial;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the escape of an unpaired surrogate in JSON. A stored string can have one, and Jackson writes it, but its newer
 * parsers refuse it. They accept the character itself, so this replaces the escape before they see it.
 */
public final class UnpairedSurrogates {
    /** An escaped backslash, a pair, or an unpaired surrogate, whose digits are the group. */
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:\\\\|u(?i:d[89ab]\\p{XDigit}{2})\\\\u(?i:d[c-f]\\p{XDigit}{2})|u((?i:d[89a-f])\\p{XDigit}{2}))");

    private static final int CHARACTERS_SAVED = 5;

    private UnpairedSurrogates() {}

    /** Converts the character offsets that a parser of this JSON reports to positions in it. */
    public static IntUnaryOperator positionsIn(String json) {
        if (!json.contains("\\u")) {
            return IntUnaryOperator.identity();
        }
        int[] offsets = ESCAPE.matcher(json)
                .results()
                .filter(escape -> escape.group(1) != null)
                .mapToInt(MatchResult::start)
                .toArray();
        Arrays.setAll(offsets, at -> offsets[at] - at * CHARACTERS_SAVED);
        return offset -> {
            int found = Arrays.binarySearch(offsets, offset);
            return offset + (found < 0 ? -found - 1 : found) * CHARACTERS_SAVED;
        };
    }

    private static String unescaped(String json) {
        return json.contains("\\u")
                ? ESCAPE.matcher(json)
                        .replaceAll(escape -> escape.group(1) == null
                                ? Matcher.quoteReplacement(escape.group())
                                : Character.toString(Integer.parseInt(escape.group(1), 16)))
                : json;
    }

    /** Replaces them line by line, because no escape spans two. */
    private static final class Unescaping extends Reader {
        private final BufferedReader lines;
        private Reader line = Reader.nullReader();

        Unescaping(Reader json) {
            lines = new BufferedReader(json);
        }

        @Override
        public int read(char[] into, int offset, int length) throws IOException {
            int count = line.read(into, offset, length);
            String next = count < 0 ? lines.readLine() : null;
            if (next == null) {
                return count;
            }
            line = Reader.of(unescaped(next) + "\n");
            return line.read(into, offset, length);
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    /** Its parsers of strings, byte arrays, streams and files accept them. */
    static final class Factory extends JsonFactory {
        @Serial
        private static final long serialVersionUID = 1;

        Factory(JsonFactoryBuilder builder) {
            super(builder);
        }

        private Factory(Factory original) {
            super(original, null);
        }

        @Override
        public JsonFactory copy() {
            return new Factory(this);
        }

        @Override
        public String getFormatName() {
            return FORMAT_NAME_JSON;
        }

        @Override
        protected JsonParser _createParser(InputStream json, IOContext context) throws IOException {
            ByteSourceJsonBootstrapper source = new ByteSourceJsonBootstrapper(context, json);
            source.detectEncoding();
            return _createParser(new Unescaping(source.constructReader()), context);
        }

        @Override
        public JsonParser createParser(String json) throws IOException {
            return super.createParser(unescaped(json));
        }

        @Override
        public JsonParser createParser(byte[] json) throws IOException {
            return createParser(json, 0, json.length);
        }

        @Override
        public JsonParser createParser(byte[] json, int offset, int length) throws IOException {
            for (int at = offset; at + 2 < offset + length; at++) {
                if (json[at] == '\\' && json[at + 1] == 'u' && (json[at + 2] == 'd' || json[at + 2] == 'D')) {
                    return createParser(new String(json, offset, length, UTF_8));
                }
            }
            return super.createParser(json, offset, length);
        }
    }
}
