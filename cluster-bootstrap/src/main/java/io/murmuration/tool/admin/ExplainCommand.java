package io.murmuration.tool.admin;

import io.murmuration.Finding;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The {@code murmuration explain} command. */
@Command(
        name = "explain",
        description = "Says what is wrong with each group on the given nodes, and what to do. Exits with 1 if there is"
                + " a finding other than CPU_STARVED and NO_REDUNDANCY. With --wait, findings about timers, effects and"
                + " pending upgrades are only printed. Only the leader reports on the other members.",
        footerHeading = "%nExample:%n",
        footer = "  murmuration explain --wait --url http://10.0.0.1:7626,http://10.0.0.2:7626")
public final class ExplainCommand extends HealthCommand<GroupExplanation> {
    /** Neither a busy machine nor a service on one node may fail a script while the groups work. */
    private static final Set<String> NOTICES =
            Set.of(Finding.Kind.CPU_STARVED.name(), Finding.Kind.NO_REDUNDANCY.name());

    ExplainCommand() {
        super(GroupExplanation.class);
    }

    @Override
    void print(List<GroupExplanation> groups) {
        for (GroupExplanation group : groups) {
            String verdict = group.findings().isEmpty() ? " No problems were found on this node." : "";
            output.line("%s: %s%s", label(group), group.summary(), verdict);
        }
    }

    @Override
    Stream<String> problems(GroupExplanation group) {
        return sentences(group.findings());
    }

    @Override
    long onlyPrinted(GroupExplanation group) {
        return group.findings().stream()
                .filter(finding -> NOTICES.contains(finding.kind()))
                .count();
    }
}
