package io.murmuration;

/** The repository and its Java files. Their syntax trees fill most of the heap, so no static field may hold them. */
final class Sources {
    static final SourceTree TREE = SourceTree.here();

    private Sources() {}

    static JavaSources parseMain() {
        return JavaSources.parse(TREE, TREE.java("src/main/java"));
    }

    static JavaSources parseTests() {
        return JavaSources.parse(TREE, TREE.java("src/test/java", "src/test/fixtures"));
    }
}
