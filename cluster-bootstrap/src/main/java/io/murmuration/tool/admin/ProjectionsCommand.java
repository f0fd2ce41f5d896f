package io.murmuration.tool.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedError;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedFigures;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedList;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedShard;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ProjectionChanged;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ProjectionLag;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.NodeClient.Response;
import io.murmuration.tool.client.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code projections} command. */
@Command(
        name = "projections",
        description = "Lists the feeds and the lag of their projections, and exits with 1 if one is failing."
                + " Also rebuilds or resumes a projection, or forgets one that no longer runs.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration projections --url http://10.0.0.1:7626",
            "  murmuration projections rebuild sales --confirm shop --url URL",
            "  murmuration projections resume history --confirm shop --url URL"
        })
public final class ProjectionsCommand extends RemoteCommand {
    enum Action {
        LIST,
        REBUILD,
        RESUME,
        FORGET
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "list (default), rebuild, resume or forget.")
    private Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The projection.")
    private @Nullable String projection;

    @Option(names = "--service", paramLabel = "NAME", description = "The sharded service, in place of --group.")
    private @Nullable String service;

    @Option(names = "--shard", paramLabel = "N", description = "Changes only this shard.")
    private @Nullable Integer shard;

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "The name of the group or service. Required to rebuild or resume.")
    private @Nullable String confirm;

    @Option(names = "--accept-gap", description = "Resumes even if the target may then lack events.")
    private boolean acceptGap;

    private record Found(NodeClient node, List<FeedList.Feed> feeds, ArrayNode json) {}

    @Override
    protected Duration defaultTimeout() {
        return action == Action.LIST ? STATUS_TIMEOUT : Duration.ofSeconds(30);
    }

    @Override
    public Integer call() {
        if (action == Action.LIST ? projection != null || shard != null || confirm != null : projection == null) {
            throw CommandException.unusable(
                    "Name a projection to rebuild, resume or forget it. The list takes no name, --shard or --confirm.");
        }
        if (acceptGap && action != Action.RESUME) {
            throw CommandException.unusable("--accept-gap applies only to resume. Remove it.");
        }
        checkService(service);
        Found found = firstAnswer(connection.open(), this::find);
        return action == Action.LIST ? list(found) : request(found);
    }

    private Found find(NodeClient node) {
        String wanted = service != null ? service : group().orElse(confirm);
        Response<FeedList> all = node.read(node.get("feeds", statusTimeout()), FeedList.class);
        Found found = new Found(node, new ArrayList<>(), Output.object().arrayNode());
        for (int i = 0; i < all.value().feeds().size(); i++) {
            FeedList.Feed feed = all.value().feeds().get(i);
            node.requireName(feed.name());
            if (wanted == null || wanted.equals(feed.name())) {
                found.feeds().add(feed);
                found.json().add(all.json().required("feeds").get(i));
            }
        }
        if (found.feeds().isEmpty()) {
            throw CommandException.unknown(
                    "unknown_feed",
                    node.url() + " has no feed" + (wanted == null ? "" : " of " + wanted)
                            + ". Check the name, or name another node in --url.");
        }
        return found;
    }

    private int list(Found found) {
        output.document(Output.object().set("feeds", found.json()));
        List<String> problems = new ArrayList<>();
        found.feeds().forEach(feed -> print(feed, problems));
        problems.forEach(problem -> output.line("%s", problem));
        return problems.isEmpty() ? 0 : 1;
    }

    private void print(FeedList.Feed feed, List<String> problems) {
        List<FeedFigures> answers = new ArrayList<>();
        List<List<String>> rows = new ArrayList<>();
        for (FeedShard each : feed.shards()) {
            if (each instanceof FeedError failed) {
                problems.add("Shard " + failed.shard() + " of " + feed.name() + " does not answer: " + failed.error());
                continue;
            }
            FeedFigures figures = (FeedFigures) each;
            answers.add(figures);
            for (ProjectionLag one : figures.projections()) {
                String age = one.lagMillis() / 1_000 + "s";
                String retention = Math.round(100 * one.retentionUsed()) + "%";
                rows.add(Output.row(one.name(), figures.shard(), one.node(), one.state(), one.lag(), age, retention));
                if (one.failure() != null) {
                    problems.add(one.name() + " fails in shard " + figures.shard() + " of " + feed.name() + ": "
                            + one.failure());
                }
            }
        }
        output.line(
                "The feed of %s holds %,d events in %,d of %,d bytes.%s",
                feed.name(),
                answers.stream().mapToLong(FeedFigures::events).sum(),
                answers.stream().mapToLong(FeedFigures::bytes).sum(),
                answers.stream().mapToLong(FeedFigures::bytesMax).sum(),
                answers.stream().anyMatch(FeedFigures::capped)
                        ? " The heap limits it to less than was declared. To keep all, add murmuration-rocksdb"
                                + " and set murmuration.entities.storage = disk on every member."
                        : "");
        if (!rows.isEmpty()) {
            output.table("PROJECTION SHARD NODE STATE LAG AGE RETENTION", rows.stream());
        }
    }

    private int request(Found found) {
        String name = found.feeds().get(0).name();
        if (found.feeds().size() > 1) {
            throw CommandException.unusable("The node has several feeds. Choose one with --service or --group.");
        } else if (action == Action.REBUILD) {
            requireConfirmed(
                    name,
                    confirm,
                    "This discards what " + projection + " has written. It then begins like a new projection:"
                            + " with the state if it loads that, and otherwise with the retained events."
                            + " With startingAt(Feed.NEWEST), it writes none of them again.");
        } else if (action == Action.RESUME) {
            requireConfirmed(name, confirm, "The target of " + projection + " keeps any events that were undone.");
        }
        ObjectNode body = Output.object().put("projection", projection);
        if (acceptGap) {
            body.put("acceptGap", true);
        }
        String path = "feeds/" + name + "/" + action.name().toLowerCase(Locale.ROOT);
        change(found.node(), path, shard == null ? body : body.put("shard", shard), ProjectionChanged.class);
        output.line(
                "%s the projection %s of %s.",
                action == Action.REBUILD ? "Rebuilding" : action == Action.RESUME ? "Resuming" : "Forgot",
                String.valueOf(projection),
                name);
        return 0;
    }
}
