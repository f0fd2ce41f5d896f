package io.murmuration.compatibility.life.verdict;

/** How a stored class holds the record that is edited. In the patterns, {@code %s} is its type or its value. */
enum Nesting {
    /** The edited record is the stored class. */
    TOP("", "", ""),
    FIELD("%s", "%s", "inner"),
    LIST("List<%s>", "List.of(%s)", "inner.get(0)"),
    OPTIONAL("Optional<%s>", "Optional.of(%s)", "inner.get()"),
    MAP("Map<String, %s>", "Map.of(\"only\", %s)", "inner.get(\"only\")"),
    SEALED("Holder", "new Held(%s)", "((Held) inner).held()");

    final String type;
    final String wrap;
    final String unwrap;

    Nesting(String type, String wrap, String unwrap) {
        this.type = type;
        this.wrap = wrap;
        this.unwrap = unwrap;
    }
}
