package io.murmuration.compatibility.life;

/** An operation, and where the writes just before it are. Its text is like {@code rename-table:LOG}. */
record Step(Operation operation, Variant variant, Writes writes) {
    enum Writes {
        LOG,
        SNAPSHOT,
        /** In a snapshot on one node, and in the log on the others. */
        MIXED
    }

    static Step parse(String text) {
        for (Operation operation : Operation.values()) {
            for (Variant variant : operation.variants) {
                if (text.startsWith(variant.name() + ":")) {
                    return new Step(
                            operation,
                            variant,
                            Writes.valueOf(text.substring(variant.name().length() + 1)));
                }
            }
        }
        throw new IllegalArgumentException(text + " is no step. Write one like rename-table:LOG.");
    }

    @Override
    public String toString() {
        return variant.name() + ":" + writes;
    }
}
