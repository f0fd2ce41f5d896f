package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Backup;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.FileIO;

/**
 * Issues log indices as fencing tokens. The digest depends on the metadata of every command, so it shows a command that
 * was lost, repeated, or replayed at another index, term or time.
 */
record Tokens(long issued, long digest) {
    static final String GROUP = "tokens";

    record Issue() implements Command<Long> {}

    static Group<Tokens> group() {
        return Group.of(
                GROUP,
                StateMachine.startingFrom(new Tokens(0, 0))
                        .on(
                                Issue.class,
                                (state, issue, meta) -> Applied.of(
                                        new Tokens(
                                                state.issued + 1,
                                                31 * state.digest
                                                        + meta.newRandom().nextLong()
                                                        + meta.time().toEpochMilli()
                                                        + meta.elapsed().toMillis()),
                                        meta.index()))
                        .covering(Issue.class));
    }

    static long issue(GroupClient group) {
        return result(group.ask(new Issue(), LONG));
    }

    static Tokens read(Replica<Tokens> replica) {
        return result(replica.readIndexed(state -> state, LONG)).value();
    }

    static Path backUp(Replica<?> replica, Installation nodes, String name) throws IOException {
        Path file = nodes.directory(name);
        Backup backup = result(replica.admin().backup(LONG));
        result(backup.source()
                .runWith(
                        FileIO.toPath(file),
                        nodes.system(result(replica.status()).node())));
        assertThat(Backup.check(file)).isEqualTo(backup.info());
        assertThat(file).hasSize(backup.info().bytes());
        return file;
    }

    /** The files of a directory, each with a checksum of its content. */
    static Map<Path, Integer> contents(Path directory) throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
