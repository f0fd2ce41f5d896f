package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.SurveyedShelves.GROUP;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.SurveyedShelves.Borrow;
import io.murmuration.machine.StateMachine;
import io.murmuration.projection.Projection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The part of {@link JsonSurvey} that shows, exports, imports, projects and purges the {@link SurveyedShelves}. */
record DataSurvey(JsonSurvey survey, AdminClient admin) {
    /** A group with a plain state, whose hash is in the journal. */
    static final String PLAIN = "loans";

    static final StateMachine<Integer> LOANS = StateMachine.startingFrom(0)
            .fold(Borrow.class, (loans, borrow) -> loans + 1)
            .covering(Borrow.class);

    private static final String STORE = "stores/" + GROUP;
    private static final String DEFINITION = "--definition=" + SurveyedShelves.class.getName() + ".machine";

    void run(MurmurationNode node) throws Exception {
        Murmuration groups = Murmuration.get(node.system());
        Replica<?> loans = groups.host().create(Group.of(PLAIN, LOANS), List.of("n1"), List::of);
        Replica<?> shelves = SurveyedShelves.start(node, "n1");
        List<Projection> projections = Stream.of("first", "second")
                .map(name -> SurveyedShelves.project(shelves, name))
                .toList();
        new HttpApiSurvey(survey).readTablesAndFeed(node, shelves);
        showEntities();
        export(PLAIN, "--definition=" + DataSurvey.class.getName() + ".LOANS");
        // After the export, whose snapshot drops the earlier records.
        join(loans.ask(new Borrow("ann")));
        listProjections(projections);
        exportAndImport();
        changeProjections(projections);
        admin.post(STORE + "/purge", "");
        admin.onGroup(GROUP, "purge");
        join(SurveyedShelves.restartWithIndex(node, "n1").ready());
        JsonSurvey.eventually()
                .until(
                        () -> admin.get("groups/" + GROUP).path("entities"),
                        entities -> entities.has("building") && entities.has("schema"));
        join(groups.stop(GROUP));
        join(groups.stop(PLAIN));
    }

    private void showEntities() {
        admin.get("stores");
        JsonSurvey.eventually()
                .until(
                        () -> admin.post(STORE + "/get", "{'key':'top','limit':1}")
                                .toString(),
                        entity -> entity.contains("set aside"));
        admin.post(STORE + "/list", "{'limit':1}");
        admin.onGroup(GROUP, "entity get", "top", "--limit=1");
        admin.onGroup(GROUP, "entity list", "--limit=1");
        admin.onGroup(GROUP, "entity list", "--kind=readers");
    }

    private void listProjections(List<Projection> projections) {
        projections.forEach(projection -> JsonSurvey.eventually()
                .until(() -> !join(projection.status()).get(0).failure().isEmpty()));
        admin.get("feeds");
        survey.tool("projections", 1, admin.url());
        JsonSurvey.eventually()
                .until(() -> admin.get("groups/" + GROUP + "/view")
                                .findValues("lagMillis")
                                .size()
                        == 2);
    }

    private void changeProjections(List<Projection> projections) {
        String first = "{'projection':'first'}";
        admin.post("feeds/" + GROUP + "/resume", first);
        admin.onGroup(GROUP, "projections resume", "second", "--accept-gap", "--confirm=" + GROUP);
        admin.post("feeds/" + GROUP + "/rebuild", first);
        admin.onGroup(GROUP, "projections rebuild", "second", "--confirm=" + GROUP);
        projections.forEach(Projection::close);
        admin.post("feeds/" + GROUP + "/forget", first);
        admin.onGroup(GROUP, "projections forget", "second");
        survey.request("admin 404", 404, admin.request("feeds/none/forget", first));
    }

    private void exportAndImport() throws IOException {
        survey.tool("import", 0, export(GROUP, DEFINITION), "--out=imported.backup", DEFINITION);
        survey.tool(
                "restore --shards=2",
                0,
                "imported.backup",
                DEFINITION,
                "--temp-dir=.",
                "--data-dir=resharded",
                "--node=n1",
                "--members=n1,n2,n3");
    }

    private Path export(String group, String definition) throws IOException {
        Path file = Path.of(group + ".jsonl");
        admin.onGroup(group, "export", "--out=" + file, definition);
        survey.addLines("export line", "record", file);
        return file;
    }
}
