package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The groups that each release has left with snapshots and compacted logs open with the same state in this build. */
@Tag("extended")
@Tag("parallel")
final class ReleasedDataIT {
    @ParameterizedTest
    @EnumSource(Release.class)
    void recoversTheStateOfTheReleaseAndContinues(Release release, @TempDir Path directory) throws Exception {
        Path data = ReleasedData.GROUPS.extract(release, directory);
        List<String> expected = Files.readAllLines(data.resolve(FixtureWriter.STATE));
        String addresses = FixtureNode.freeAddresses();
        List<FixtureNode> nodes = new ArrayList<>();
        try {
            FixtureNode.NAMES.forEach(name -> nodes.add(FixtureNode.start(name, addresses, data)));

            for (FixtureNode node : nodes) {
                assertThat(node.describe()).containsExactlyElementsOf(expected);
            }

            // The bank remembers this payment from its snapshot, and does not pay it again.
            join(nodes.get(0).bank().ask(FixtureWriter.FIRST_DEPOSIT));
            long total = join(nodes.get(2).bank().read(ledger -> ledger.total().longValueExact()));
            assertThat(total).isEqualTo(FixtureWriter.FIRST_DEPOSIT.cents());
            long index = join(nodes.get(0).compacted().ask(Warehouse.command(100)));
            assertThat(nodes.get(2).describe()).anyMatch(line -> line.startsWith(index + "@") && line.contains("-100"));
        } finally {
            nodes.stream().map(node -> node.node().stop()).toList().forEach(FixtureNode::join);
        }
    }
}
