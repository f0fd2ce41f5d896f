package io.murmuration.core.apply.entities;

/** The cause of a refusal if a member's release cannot decode a stored entity. */
public final class UnreadableEntity extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String key;

    public UnreadableEntity(String key, Throwable cause) {
        super(cause.getMessage(), cause);
        this.key = key;
    }

    public String key() {
        return key;
    }
}
