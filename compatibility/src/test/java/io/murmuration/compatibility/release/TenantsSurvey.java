package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.SurveyedTenants.INDEX;
import static io.murmuration.compatibility.release.SurveyedTenants.ROUTED;
import static io.murmuration.compatibility.release.SurveyedTenants.SERVICE;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.SurveyedTenants.Count;
import io.murmuration.compatibility.release.SurveyedTenants.Remind;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/**
 * The part of {@link JsonSurvey} that operates the {@link SurveyedTenants}. They have a cluster of one node to
 * themselves, because its hold applies to all groups.
 */
final class TenantsSurvey {
    private static final Path DIRECTORY = Path.of("held").toAbsolutePath();
    private static final String OF_SERVICE = " --service=" + SERVICE;

    private final JsonSurvey survey;
    private final MurmurationNode node;
    private final AdminClient admin;
    private final ShardedService tenants;
    private final ShardedService routed;
    private final List<String> shards;

    /** Starts the services, without waiting for them. */
    TenantsSurvey(JsonSurvey survey) throws IOException {
        this.survey = survey;
        ManagementPorts ports = new ManagementPorts();
        // The journal keeps its entries for the dump.
        List<String> options =
                List.of("--hold", "timers", "-Dmurmuration.tail-bytes-max=64MiB", "-Dmurmuration.http.port=0");
        node = new FixtureCluster(Files.createDirectory(DIRECTORY), List.of("n1"), name -> ports.options(name, options))
                .node("n1");
        admin = new AdminClient(survey, ports.url("n1"));
        tenants = node.start(SurveyedTenants.service());
        routed = node.start(SurveyedTenants.routed());
        shards = IntStream.range(0, tenants.definition().shards())
                .mapToObj(tenants.definition()::groupName)
                .toList();
    }

    /** The option that names a method of {@link SurveyedTenants}. */
    static String definition(String method) {
        return "--definition=" + SurveyedTenants.class.getName() + "." + method;
    }

    void run() throws Exception {
        join(tenants.ready());
        admin.get("services");
        new ArchiveSurvey(survey, admin, tenants).run(() -> new ScopedApiSurvey(survey).run(node, tenants));
        reviewHeldWork();
        copy();
        checkReleases();
        findInOwnRouting();
        maintain();
        join(node.stop());
        OfflineSurvey offline = new OfflineSurvey(survey);
        for (String shard : shards) {
            offline.readEntries(DIRECTORY.resolve("n1"), shard);
            offline.readRecords(DIRECTORY.resolve("n1"), shard);
        }
    }

    /** A hold adds no fields, but values that scripts look for. */
    private void reviewHeldWork() {
        join(tenants.ask(new Remind("acme", "ann")));
        String shard = "groups/" + shards.get(tenants.definition().shardOf("acme/ann"));
        survey.addCode(
                "state of a held timer", awaitHeld(shard + "/timers", "items").path("state"));
        survey.addCode(
                "finding of a hold", awaitHeld(shard + "/explain", "findings").path("kind"));
    }

    /** Returns the element of a list that mentions the hold. */
    private JsonNode awaitHeld(String path, String list) {
        return JsonSurvey.eventually()
                .until(
                        () -> StreamSupport.stream(admin.get(path).path(list).spliterator(), false)
                                .filter(element -> element.toString().matches(".*(murmuration\\.hold|//awaiting/).*"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void copy() throws IOException {
        survey.tool("backup" + OF_SERVICE, 0, admin.url(), "--out=tenants-backup");
        Path export = export("tenants-backup", "service");
        survey.tool("import", 0, export, "--out=tenants-imported", "--shards=1", definition("service"));
        export("tenants-backup", "droppingNotes");
        Path csv = Files.writeString(Path.of("accounts.csv"), "key,deposits\nacme/ann,1\n");
        survey.tool("import", 0, csv, "--out=tenants-from-csv", definition("service"));
    }

    private Path export(String backup, String method) throws IOException {
        Path file = Path.of(method + ".jsonl");
        survey.tool("export", 0, backup, "--out=" + file, definition(method));
        survey.addLines("export line", "record", file);
        return file;
    }

    private void checkReleases() {
        survey.tool("check-release", 0, "tenants-backup", definition("service"));
        survey.tool("check-release", 6, "tenants-backup", definition("droppingNotes"));
        survey.tool("check-release", 1, "tenants-backup", definition("lackingNotes"));
    }

    private void findInOwnRouting() throws IOException {
        IntStream.range(0, 8).forEach(route -> join(routed.ask(new Count("route" + route))));
        admin.post("stores/" + ROUTED + "/get", "{'key':'total'}");
        survey.tool("entity get", 0, "total", admin.url(), "--service=" + ROUTED);
        survey.tool("backup", 0, admin.url(), "--service=" + ROUTED, "--out=routed-backup");
        export("routed-backup", "routed");
    }

    private void maintain() {
        survey.tool("snapshot" + OF_SERVICE, 0, admin.url());
        admin.post("groups/" + shards.get(0) + "/indices/rebuild", "{'index':'" + INDEX + "'}");
        admin.onGroup(shards.get(1), "rebuild-index", INDEX);
        survey.tool("rebuild-index" + OF_SERVICE, 0, INDEX, admin.url());
    }
}
