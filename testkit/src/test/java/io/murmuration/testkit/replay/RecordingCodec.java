package io.murmuration.testkit.replay;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;

/**
 * The production codec with two changes. Its shapes and the digests of its release are fixed, because the real ones
 * depend on the class path. And it fails for values with the text {@code unreadable}, {@code unstorable} or
 * {@code unwritable}, as it would for unsuitable types. The reply {@code enormous} exhausts the heap.
 */
final class RecordingCodec {
    private RecordingCodec() {}

    static Codec around(Codec production) {
        return (Codec) Proxy.newProxyInstance(
                Codec.class.getClassLoader(), new Class<?>[] {Codec.class}, (proxy, method, arguments) -> {
                    try {
                        return changed(method.getName(), arguments, method.invoke(production, arguments));
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    private static Object changed(String method, Object[] arguments, Object result) {
        if (method.matches("decode(Cell)?") && holds((Encoded) arguments[arguments.length - 1], "unreadable")) {
            throw new Codec.CodecException("It is unreadable.", null);
        }
        if (result instanceof Encoded encoded && holds(encoded, "unstorable")) {
            throw new Codec.CodecException("It is unstorable.", null, "text", encoded);
        }
        if (method.equals("encodeReply") && arguments[0].equals("unwritable")) {
            throw new Codec.CodecException("It is unwritable.", null);
        }
        if (method.equals("encodeReply") && arguments[0].equals("enormous")) {
            throw new OutOfMemoryError("Java heap space");
        }
        if (method.equals("releaseDigest") || method.equals("decodingDigest")) {
            return method;
        }
        return method.endsWith("Shape") ? (Object) 2L : result;
    }

    /** Matches whole strings only, by the length that CBOR writes before them. */
    private static boolean holds(Encoded value, String word) {
        String bytes = new String(value.bytes(), StandardCharsets.ISO_8859_1);
        return bytes.equals(word) || bytes.contains((char) (0x60 + word.length()) + word);
    }
}
