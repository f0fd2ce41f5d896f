package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The part of {@link JsonSurvey} that operates three nodes, through the admin API and with {@code murmuration}. */
final class AdminSurvey {
    /** A group on n1 whose effects fail, with timers that are parked and set aside. */
    static final String BLOCKED = "blocked";

    private static final String CARDS = "groups/" + Card.GROUP;
    private static final String SERVICE = "services/" + Card.SERVICE;
    private static final int EFFECTS_MAX = 8;

    sealed interface Change extends Command<Void> {}

    record Emit(String key) implements Change {}

    /** A number in the 4,000s cannot be stored, because decoding changes it. */
    record Drifting(int number) {
        Drifting {
            number += number / 1_000 == 4 ? 1 : 0;
        }
    }

    record Grow() implements Change {}

    /** The journal commands show it as they show a command whose class they lack. */
    record Arm() implements Change {
        @Override
        public String toString() {
            throw new UnsupportedOperationException();
        }
    }

    private final JsonSurvey survey;
    private final FixtureCluster cluster;
    private final ManagementPorts ports;
    private final AdminClient n1;
    private final GroupClient cards;
    private final ShardedService service;
    private final GroupClient blocked;

    /** Starts the groups, without waiting for them. */
    AdminSurvey(JsonSurvey survey, FixtureCluster cluster, ManagementPorts ports) {
        this.survey = survey;
        this.cluster = cluster;
        this.ports = ports;
        n1 = new AdminClient(survey, ports.url("n1"));
        cards = cluster.onEach(node -> node.start(Card.group(Card::hold))).get(0);
        service =
                cluster.onEach(node -> node.start(Card.service(2, Card::hold))).get(0);
        blocked = startAlone("n1", BLOCKED);
    }

    private Replica<?> startAlone(String node, String name) {
        StateMachine<Entities<Drifting>> machine = Entities.startingFrom(
                        new Drifting(0), Change.class, change -> "only")
                .on(Emit.class, (entity, emit, meta) -> Applied.of(entity).emit(emit.key, new Card.Notice("", "")))
                .on(Grow.class, (entity, grow, meta) -> Applied.of(new Drifting(4_000)))
                .on(
                        Arm.class,
                        (entity, arm, meta) -> Applied.of(entity)
                                .schedule("aside", Duration.ZERO, new Grow())
                                .schedule("parked", Duration.ZERO, new Emit("0"))
                                .schedule("distant", Duration.ofDays(1), arm))
                .emitting(Card.Notice.class)
                .limitingEffects(EFFECTS_MAX, 1 << 20)
                .build();
        Group<?> group = Group.of(name, machine)
                .handling(
                        Card.Notice.class,
                        (notice, delivery) -> CompletableFuture.failedFuture(new IOException("refused")));
        return Murmuration.get(cluster.node(node).system()).host().create(group, List.of(node), List::of);
    }

    void run() {
        join(cards.ask(new Card.Book("ann", "first", 1)));
        IntStream.range(0, EFFECTS_MAX).forEach(key -> join(blocked.ask(new Emit("" + key))));
        join(blocked.ask(new Arm()));
        join(service.ready());
        survey.tool("shards", 0, "--url=" + ports.urls());
        JsonSurvey.eventually()
                .until(
                        () -> n1.get("groups/blocked/timers").toString(),
                        page -> page.contains("PARKED") && page.contains("SET_ASIDE"));
        join(service.ask(new Card.Remind("ann", "distant", Duration.ofDays(1))));
        for (String command : List.of("timers", "effects", "verify")) {
            survey.repeat(() -> survey.tool(command + " --service=" + Card.SERVICE, 0, "--url=" + ports.urls()));
        }
        maintain();
        survey.repeat(this::report);
        unblock();
        errors();
        survey.repeat(this::drain);
        changeMembers();
        secondGroup();
        remove();
    }

    private void report() {
        List.of("groups", "explain", "explain?probe=true", "nodes", "services").forEach(n1::get);
        String placement = "groups/" + service.definition().placementGroup();
        for (String group : List.of(CARDS, "groups/blocked", placement)) {
            List.of("", "/explain", "/view", "/views").forEach(part -> n1.get(group + part));
        }
        for (String list : List.of("timers", "effects")) {
            n1.get("groups/blocked/" + list + "?limit=2");
            n1.onGroup(BLOCKED, list, "--limit=2");
        }
        String withClosedPort = "--url=" + ports.urls() + ",http://127.0.0.1:"
                + FreePorts.take(1).get(0);
        survey.tool("status", 1, withClosedPort);
        survey.tool("explain", 1, withClosedPort);
        survey.tool("ok-to-stop", 1, "n1", withClosedPort);
        n1.onGroup(Card.GROUP, "members");
        // Only a leader reports the progress of the others.
        n1.post(CARDS + "/transfer", "{'to':'n1'}");
    }

    private void maintain() {
        n1.post(CARDS + "/transfer", "{'to':'n2'}");
        for (String action : List.of("snapshot", "verify", "reseed")) {
            n1.post(CARDS + "/" + action, "");
            n1.onGroup(Card.GROUP, action);
        }
        n1.onGroup(Card.GROUP, "transfer", "--to=n1");
        n1.post("groups/" + service.definition().placementGroup() + "/transfer", "{'to':'n1'}");
        n1.onGroup(Card.GROUP, "backup", "--out=cards.backup");
        survey.tool("backup --service=" + Card.SERVICE, 0, "--url=" + ports.urls(), "--out=service-backup");
        n1.post(
                CARDS + "/backup/stored",
                "{'taken':" + n1.post(CARDS + "/backup", "").get("taken") + "}");
        String pause = "{'pause':'" + new UUID(0, 1) + "'";
        n1.post(SERVICE + "/pause", pause + ",'leaseMillis':60000}");
        n1.post(SERVICE + "/resume", pause + "}");
        n1.post(SERVICE + "/resume", "{'pause':'" + new UUID(0, 2) + "'}");
    }

    private void unblock() {
        n1.post("groups/blocked/timers/retry", "{'all':true}");
        n1.onGroup(BLOCKED, "timers retry", "--all");
        n1.post("groups/blocked/timers/discard", "{'id':'only/aside'}");
        n1.onGroup(BLOCKED, "timers discard", "only/distant", "--confirm=" + BLOCKED);
        List<String> effects = n1.get("groups/blocked/effects").findValuesAsText("id");
        n1.post("groups/blocked/effects/retry", "{'id':'" + effects.get(0) + "'}");
        n1.onGroup(BLOCKED, "effects retry", effects.get(0));
        n1.onGroup(BLOCKED, "effects discard", effects.get(0), "--confirm=" + BLOCKED);
        effects.stream().skip(1).forEach(id -> n1.post("groups/blocked/effects/discard", "{'id':'" + id + "'}"));
        JsonSurvey.eventually()
                .until(() -> n1.get("groups/blocked/timers").path("items").isEmpty());
    }

    private void errors() {
        for (String unknown : List.of("groups/none", "services/none", "operations/none", CARDS + "/none")) {
            survey.request("admin 404", 404, n1.request(unknown, null));
        }
        survey.request("admin 404", 404, n1.request("backups/none", ""));
        survey.request("admin 400", 400, n1.request("drain", "{'unknown':1}"));
        survey.request("admin 401", 401, Requests.post(ports.url("n1"), "/murmuration/drain", ""));
        survey.request("admin 409", 409, n1.request("groups/blocked/timers/discard", "{'id':'none'}"));
        survey.tool("snapshot", 2, n1.url(), "--group=none");
        survey.tool("ok-to-stop", 2, "none", "--url=" + ports.urls());
    }

    /** The drain of n1 is incomplete, because it is the only member of a group. That of n3 moves replicas. */
    private void drain() {
        n1.post(CARDS + "/transfer", "{'to':'n1'}");
        n1.post("drain", "{'group':'cards'}");
        n1.post("drain", "{'group':'blocked'}");
        n1.post("undrain", "");
        n1.post(CARDS + "/transfer", "{'to':'n1'}");
        n1.onGroup(Card.GROUP, "drain");
        survey.tool("drain --cancel", 0, n1.url());

        String n3 = "{'replicas':true,'node':'n3'}";
        JsonSurvey.eventually().until(() -> n1.get(SERVICE).path("balanced").asBoolean());
        CompletableFuture<?> drained = Requests.send(n1.request("drain", n3));
        JsonSurvey.eventually()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> n1.get(SERVICE) != null && drained.isDone());
        n1.post("drain", n3);
        survey.tool("drain", 0, "--url=" + ports.url("n3"));
        survey.tool("drain --cancel", 0, "--url=" + ports.url("n3"));
        n1.post("undrain", n3);
    }

    private void changeMembers() {
        n1.post(CARDS + "/members/remove", "{'nodes':['n3']}");
        n1.post(CARDS + "/members/add", "{'nodes':['n3']}");
        n1.post(CARDS + "/members/set", "{'nodes':['n1','n2','n3']}");
        n1.onGroup(Card.GROUP, "members remove", "n3");
        n1.onGroup(Card.GROUP, "members add", "n3");
        n1.onGroup(Card.GROUP, "members set", "n1", "n2", "n3");
        replaceDisk();
        n1.post(CARDS + "/members/replace", "{'node':'n3'}");
        replaceDisk();
        n1.onGroup(Card.GROUP, "members replace", "n3");
    }

    private void replaceDisk() {
        survey.tool("erase", 0, "--url=" + ports.url("n3"), "--group=cards", "--confirm=cards", "--force");
        Murmuration.get(cluster.node("n3").system()).host().join(Card.group(Card::hold), () -> List.of("n1"));
    }

    /** Each node bootstraps a group of the same name, and n1 tries to add the others. */
    private void secondGroup() {
        NAMES.stream().map(node -> startAlone(node, "twin")).toList().forEach(twin -> join(twin.ready()));
        String add = "{'nodes':['n2','n3'],'timeoutMillis':60000}";
        survey.request("admin 202", 202, n1.request("groups/twin/members/add?wait=0", add));
        survey.repeat(() -> survey.tool("status --group=twin", 1, "--url=" + ports.urls()));
        n1.post("groups/twin/dismiss", "{'node':'n2'}");
        n1.onGroup("twin", "dismiss", "n3");
    }

    private void remove() {
        n1.post("groups/twin/erase", "{'force':true}");
        survey.tool("delete-group", 0, "--url=" + ports.url("n2"), "--group=twin", "--confirm=twin");
        n1.post(CARDS + "/delete", "");
    }
}
