package io.murmuration.compatibility.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles in this JVM. It also compiles the classes from the source path that the given files need. */
record Javac(List<Path> classPath, List<Path> sourcePath, Path output) {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final List<String> OPTIONS =
            List.of("-parameters", "-g", "-proc:none", "-Xprefer:source", "-Xmaxerrs", "10000");

    /** The syntax of a file. */
    record Parsed(String text, CompilationUnitTree unit, SourcePositions positions) {
        int start(Tree tree) {
            return (int) positions.getStartPosition(unit, tree);
        }

        int end(Tree tree) {
            return (int) positions.getEndPosition(unit, tree);
        }
    }

    /** Returns the errors. */
    List<Diagnostic<? extends JavaFileObject>> compile(List<Path> sources) throws IOException {
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = COMPILER.getStandardFileManager(found, null, UTF_8)) {
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
            files.setLocationFromPaths(StandardLocation.SOURCE_PATH, sourcePath);
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(Files.createDirectories(output)));
            COMPILER.getTask(null, files, found, OPTIONS, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
        }
        return found.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .toList();
    }

    static Parsed parse(Path source) throws IOException {
        try (StandardJavaFileManager files = COMPILER.getStandardFileManager(null, null, UTF_8)) {
            var task = (JavacTask) COMPILER.getTask(null, files, null, OPTIONS, null, files.getJavaFileObjects(source));
            return new Parsed(
                    Files.readString(source),
                    task.parse().iterator().next(),
                    Trees.instance(task).getSourcePositions());
        }
    }

    /** The class in a file, whose path is relative to its source directory. */
    static String className(Path source) {
        return source.toString().replaceFirst("\\.java$", "").replace(File.separatorChar, '.');
    }

    static String joined(List<Path> classPath) {
        return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
