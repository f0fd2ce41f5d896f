package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.SurveyedTenants.SERVICE;
import static io.murmuration.compatibility.release.SurveyedTenants.STUCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.compatibility.release.SurveyedTenants.Deposit;
import io.murmuration.sharding.ShardedService;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The part of {@link JsonSurvey} that archives the {@link SurveyedTenants}, and reads and restores that archive. */
record ArchiveSurvey(JsonSurvey survey, AdminClient admin, ShardedService tenants) {
    private static final String ARCHIVE = "archive";

    /** Commands that change the entity acme/ann. */
    interface Load {
        void run() throws Exception;
    }

    /** The body with which an archiver reports a restorable time, and keeps the log of a group. */
    static String pin(String group) {
        return "{'timeline':'20300101T120000Z-0a1b2c3d','indices':{'%s':1},'intervalMillis':1000,'restorableMillis':1}"
                .formatted(group);
    }

    void run(Load load) throws Exception {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String follow = "backup --follow --json --interval=100ms --service=%s --out=%s %s"
                .formatted(SERVICE, ARCHIVE, admin.url());
        FutureTask<Integer> exit =
                new FutureTask<>(() -> JsonSurvey.execute(MurmurationCommand.class, out, err, follow.split(" ", -1)));
        Thread archiver = new Thread(exit, "surveyed-archiver");
        archiver.start();

        // The start of an interval moves once, with its second checkpoint.
        awaitRestorable();
        Instant before = awaitRestorable();
        load.run();
        discardAnEffect();
        awaitRestorable();
        // Like a signal, this stops the command gracefully.
        archiver.interrupt();
        assertThat(exit.get(1, TimeUnit.MINUTES)).as("%s%s", out, err).isZero();
        survey.add("murmuration backup --follow", JsonSurvey.parse(out.toString()));

        showHistory();
        restore(before);
        callRoutes();
    }

    /** Waits until the archive has passed the current time, and returns the newest time that it can restore. */
    private static Instant awaitRestorable() {
        Instant now = Instant.now();
        return JsonSurvey.eventually().until(ArchiveSurvey::restorable, now::isBefore);
    }

    private static Instant restorable() {
        String report = JsonSurvey.output(MurmurationCommand.class, 0, "check-backup --json", ARCHIVE);
        return Instant.parse(JsonSurvey.parse(report).findValue("until").asText());
    }

    /** Returns when all other effects are delivered. */
    private void discardAnEffect() {
        Deposit deposit = new Deposit("acme", "ann", STUCK);
        join(tenants.ask(deposit));
        int shard = tenants.definition().shardOf(deposit);
        admin.post(
                effectsOf(shard) + "/discard", "{'id':" + awaitEffects(shard, 1).at("/0/id") + "}");
        IntStream.range(0, tenants.definition().shards()).forEach(each -> awaitEffects(each, 0));
    }

    private JsonNode awaitEffects(int shard, int count) {
        return JsonSurvey.eventually()
                .until(() -> admin.get(effectsOf(shard)).path("items"), items -> items.size() == count);
    }

    private String effectsOf(int shard) {
        return "groups/" + tenants.definition().groupName(shard) + "/effects";
    }

    private void showHistory() {
        String archive = "--archive=" + ARCHIVE;
        survey.tool("entity history", 0, "acme/ann", archive, "--temp-dir=.");
        survey.tool("entity history", 0, "globex/payee", archive, "--temp-dir=.", TenantsSurvey.definition("service"));
    }

    private void restore(Instant time) throws IOException {
        JsonNode restored = survey.add(
                "murmuration restore --until",
                JsonSurvey.parse(JsonSurvey.output(
                        MurmurationCommand.class, 0, "restore --json", ARCHIVE, "--until=" + time, "--out=undone")));
        survey.addLines(
                "effect after a restore",
                "origin",
                Path.of(restored.at("/effects/file").asText()));
        survey.tool("check-backup", 0, ARCHIVE, "undone");
        survey.tool("restore", 0, "undone", "--data-dir=undone-n1", "--node=n1", "--members=n1");
    }

    private void callRoutes() {
        String shard = tenants.definition().groupName(0);
        admin.post("groups/" + shard + "/log/position", "");
        admin.post("archive/pin", pin(shard));
    }
}
