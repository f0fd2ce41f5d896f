package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Explanation;
import io.murmuration.StateComparison;
import io.murmuration.Status;
import io.murmuration.actor.TableView;
import io.murmuration.actor.metrics.GroupHistory;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.status.ReplicaView;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.GroupDocuments.EntityTable;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupExplanation;
import io.murmuration.bootstrap.admin.json.GroupDocuments.GroupStatus;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Problem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Verified;
import io.murmuration.bootstrap.admin.json.GroupDocuments.ViewTiming;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ServicePlacement.Shard;
import io.murmuration.bootstrap.health.HealthRules;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.sharding.Placement;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** Builds the JSON of the admin API. Later versions may add keys, but never change the meaning of one. */
final class Documents {
    private Documents() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static HttpResponse response(int code, Object body) {
        return HttpResponse.create()
                .withStatus(code)
                .addHeader(RawHeader.create("Cache-Control", "no-store"))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .withEntity(ContentTypes.APPLICATION_JSON, AdminJson.text(body) + "\n");
    }

    static GroupStatus status(Status status, @Nullable TableView table, HealthRules rules, boolean drained) {
        String service = rules.serviceOf(status.group()).orElse(null);
        return new GroupStatus(
                status.group(),
                status.groupId(),
                status.node(),
                rules.isHealthy(status),
                status.problem(),
                status.role(),
                status.term(),
                status.leader(),
                status.last(),
                status.durable(),
                status.commit(),
                status.applied(),
                status.snapshot(),
                status.logBytes(),
                status.featureLevel(),
                status.machineVersion(),
                status.timers(),
                status.effects(),
                status.idempotencyKeys(),
                status.change(),
                status.members(),
                status.outgoing(),
                status.learners(),
                new TreeMap<>(status.matched()),
                table == null ? null : entities(table, status.group()),
                service,
                service == null ? null : rules.isMoving(status.group()) && !rules.isLeftOver(status),
                drained);
    }

    private static EntityTable entities(TableView table, String group) {
        List<Problem> schema = map(
                table.schema(), each -> new Problem(each.kind().name(), null, Remedy.named(each.sentence(), group)));
        return new EntityTable(
                table.storage(),
                table.entities(),
                table.encodedBytes(),
                table.building().isEmpty() ? null : table.building(),
                schema.isEmpty() ? null : schema,
                table.onDisk() ? table.diskBytes() : null,
                table.onDisk() ? table.unwrittenBytes() : null,
                table.onDisk() ? table.cache() : null);
    }

    /** Rolling restarts wait for {@code healthy}, so a failing effect must not clear it. */
    static GroupExplanation explanation(ReplicaView view, HealthRules rules) {
        Status status = view.status();
        Explanation found = rules.withoutMoves(view.explanation(), status);
        boolean healthy = found.replicatesWell() || rules.isPlacementWithoutQuorum(status) || rules.isLeftOver(status);
        List<Problem> findings =
                map(found.findings(), each -> new Problem(each.kind().name(), each.node(), each.message()));
        return new GroupExplanation(
                found.group(), found.node(), healthy, found.summary(), findings, status.groupId(), status.role());
    }

    static ObjectNode view(ReplicaView view, HealthRules rules, GroupRecorder recorder, boolean drained) {
        ObjectNode json = AdminJson.tree(status(view.status(), view.table(), rules, drained));
        json.setAll(AdminJson.tree(explanation(view, rules)).retain("summary", "findings"));
        json.setAll(AdminJson.tree(
                new ViewTiming(view.quiescent(), view.electionTimeout().toMillis(), System.currentTimeMillis())));
        if (view.feed() != null) {
            json.set("feed", AdminJson.tree(Feeds.figures(null, view.feed(), view.holdsProjections())));
        }
        json.putArray("terms").addAll(map(view.terms(), AdminJson::tree));
        ArrayNode hears = json.putArray("hears");
        for (ReplicaView.Contact contact : view.hears()) {
            Duration ago = contact.ago();
            hears.addObject()
                    .put("node", contact.node())
                    .put("agoMillis", ago == null ? null : Long.valueOf(ago.toMillis()))
                    .put("heard", contact.heard());
        }
        ArrayNode events = json.putArray("events");
        for (GroupHistory.Event event : recorder.history().events()) {
            events.addObject()
                    .put("atMillis", event.atMillis())
                    .put("kind", event.kind().name().toLowerCase(Locale.ROOT))
                    .put("term", event.term())
                    .put("leader", event.leader())
                    .put("became", Objects.toString(event.role(), null))
                    .put("text", event.text());
        }
        return json.set("requests", AdminJson.tree(recorder.commands()));
    }

    static Verified comparison(StateComparison all) {
        return new Verified(
                all.group(), all.index(), all.consistent(), all.differing(), all.hashes(), all.unanswered());
    }

    static ServicePlacement placement(Placement placement) {
        return new ServicePlacement(
                placement.service(),
                placement.replicationFactor(),
                placement.balanced(),
                placement.why(),
                placement.replicaMoves(),
                placement.leaderMoves(),
                placement.placementVoters(),
                map(placement.nodes(), Documents::node),
                map(placement.moves(), Documents::move),
                map(placement.shards(), each -> new Shard(each.number(), each.group(), each.leader(), each.voters())));
    }

    private static ServicePlacement.Node node(Placement.Node node) {
        return new ServicePlacement.Node(
                node.name(), node.zone(), node.state().name(), node.replicas(), node.leaders(), node.unfitToLead());
    }

    private static ServicePlacement.Move move(Placement.Move move) {
        String kind = move.kind().name();
        return new ServicePlacement.Move(
                move.group(), kind, move.from(), move.to(), move.started().toString(), move.failure());
    }

    static <T, D> List<D> map(Collection<T> values, Function<T, D> describe) {
        return values.stream().map(describe).toList();
    }
}
