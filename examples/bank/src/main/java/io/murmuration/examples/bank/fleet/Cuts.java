package io.murmuration.examples.bank.fleet;

import io.murmuration.testkit.jvm.JvmNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Cuts nodes off from each other with the test kit's network. Any process may open the cuts of a data directory. */
final class Cuts {
    private static final String NAME = "bank.network";

    /** A member of the network that is never cut off. What cannot reach it is cut off itself, not merely alone. */
    private static final String WITNESS = "(launcher)";

    private final JvmNetwork network;

    private Cuts(JvmNetwork network) {
        this.network = network;
    }

    /** Opens the cuts of a running launcher. */
    static Cuts open(Path dir) {
        try {
            return new Cuts(JvmNetwork.in(dir.resolve(NAME).toRealPath()));
        } catch (IOException e) {
            throw new FleetException(dir.resolve(NAME) + " cannot be read (" + e + "); start \"bank up\" again.");
        }
    }

    /** Replaces the network of an earlier launcher with a healed one. This process must outlive the nodes. */
    static Cuts create(Path dir, List<NodeSpec> nodes) {
        delete(dir);
        try {
            if (dir.toRealPath().toString().matches(".*[=:].*")) {
                // The network's Java agent cannot be loaded from such a path.
                Files.createSymbolicLink(dir.resolve(NAME), Files.createTempDirectory("bank-network-"));
            } else {
                Files.createDirectory(dir.resolve(NAME));
            }
        } catch (IOException e) {
            throw new FleetException(dir.resolve(NAME) + " cannot be created (" + e + "); choose another --dir.");
        }
        Cuts cuts = open(dir);
        cuts.jvmOptions(WITNESS);
        for (NodeSpec node : nodes) {
            cuts.jvmOptions(node.id());
            cuts.network.exempt(node.httpPort());
            cuts.network.exempt(node.managementPort());
        }
        return cuts;
    }

    /** Deletes the network's files, unless they are gone. It follows only a link that {@link #create} made. */
    static void delete(Path dir) {
        Path path = dir.resolve(NAME);
        try {
            if (Files.isSymbolicLink(path)) {
                Path target = Files.readSymbolicLink(path);
                if (String.valueOf(target.getFileName()).startsWith("bank-network-")) {
                    deleteTree(target);
                }
            }
            deleteTree(path);
        } catch (IOException | UncheckedIOException e) {
            throw new FleetException(path + " cannot be deleted (" + e + "); remove it.");
        }
    }

    private static void deleteTree(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Adds the node to the network if it is new. */
    List<String> jvmOptions(String node) {
        return network.jvmOptions(node);
    }

    void cut(String node) {
        network.isolate(node);
    }

    /** Returns whether the node was cut off. */
    boolean heal(String node) {
        boolean wasCut = isCut(node);
        network.heal(node);
        return wasCut;
    }

    void healAll() {
        network.heal();
    }

    boolean isCut(String node) {
        return network.isBlocked(node, WITNESS);
    }
}
