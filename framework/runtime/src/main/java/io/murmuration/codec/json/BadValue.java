package io.murmuration.codec.json;

/** A value cannot be read without a guess or a loss. The message continues a sentence whose subject is the value. */
public final class BadValue extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BadValue(String problem) {
        super(problem, null, false, false);
    }
}
