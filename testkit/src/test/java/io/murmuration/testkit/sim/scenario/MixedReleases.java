package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.HandlerSlots;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.actor.replica.DecodeCheck;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.PartNames;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three members whose releases know different types. Each announces its own, as the production codec does. */
final class MixedReleases extends EngineGroup {

    static final Duration T = Duration.ofMillis(500);

    /** The node with the highest priority from its next start on, or null. */
    SimNode preferred;

    /** The node whose announcements take almost an election timeout, or null. */
    SimNode slow;

    /** Which messages from the Log of the third node are lost. */
    Predicate<Object> lostFromThird = message -> false;

    /** Whether the third node announces that it has failed to read a value. */
    boolean thirdReports;

    /** Whether no leadership transfer succeeds. */
    boolean losesCampaigns;

    /** Whether a node fails to decode the types that it lacks, from its next start on. */
    boolean strict;

    /** The releases that announce a digest of their code, from their next start on. */
    final IdentityHashMap<Release, Code> codes = new IdentityHashMap<>();

    /** Runs when a learner has checked its release. Its answer then takes a fifth of an election timeout. */
    Runnable onChecked = () -> {};

    /** Gives a release its handlers from its next start on, or is null. */
    Function<Release, Group<?>> handlers;

    /** What a node with handlers holds from its next start on. */
    Set<HeldWork> held = Set.of();

    final ReplayMismatches mismatches = new ReplayMismatches();

    private final ScenarioCalls calls = new ScenarioCalls();
    private final Map<SimNode, Release> deployed = new HashMap<>();
    private final RaftChecker checker;
    private final TableProfile tables;

    /** All releases share their classes, so a value names the type that it needs. */
    interface Typed {
        String type();
    }

    /** The fingerprint is that of all {@link Typed} values. */
    record Release(StateMachine<?> machine, Set<String> types, String fingerprint, String acceptedLoss) {
        /** Whether it announces parts instead of its fingerprint. */
        boolean isPlain() {
            return types.stream().anyMatch(name -> name.endsWith("#"));
        }
    }

    /** What the types of a release do not show. {@code rejected} is a type that its constructors do not accept. */
    record Code(String digest, String facts, String rejected) {
        static final Code UNKNOWN = new Code("", "", "");
    }

    private record ReleaseCodec(Codec shared, Release release, boolean strict, Code code) implements Codec {
        @Override
        public String releaseDigest() {
            return code.digest();
        }

        @Override
        public String releaseFacts() {
            return code.facts();
        }

        /** All its facts stand for its samples. */
        @Override
        public String samplesBeyond(String facts, String earlier) {
            return code.facts().equals(facts) ? "" : code.facts();
        }

        @Override
        public String storedName(Class<?> type) {
            return type.getSimpleName();
        }

        @Override
        public Encoded encode(Object value) {
            return shared.encode(value);
        }

        @Override
        public Object decode(Encoded encoded) {
            Object value = shared.decode(encoded);
            if (strict
                    && value instanceof Typed typed
                    && (!release.types().contains(typed.type())
                            || code.rejected().equals(typed.type()))) {
                throw new CodecException("The type " + typed.type() + " is unknown.", null);
            }
            return value;
        }

        @Override
        public long contents(Encoded command) {
            return shared.contents(command);
        }

        @Override
        public Set<String> types() {
            return Stream.concat(release.types().stream(), typeFingerprints().stream())
                    .filter(name -> !PartNames.isForm(name))
                    .collect(Collectors.toSet());
        }

        @Override
        public Set<String> typeParts() {
            return release.types().stream().filter(PartNames::isForm).collect(Collectors.toSet());
        }

        @Override
        public Map<String, String> typeShapes() {
            Set<String> classes = new TreeSet<>(types());
            classes.removeIf(name -> name.startsWith("an effect "));
            return Map.of("all", classes.toString());
        }

        @Override
        public Set<String> typeFingerprints() {
            return release.isPlain() ? Set.of() : Set.of(release.fingerprint());
        }

        @Override
        public Set<String> plainFingerprints() {
            return release.isPlain() ? Set.of(release.fingerprint()) : Set.of();
        }

        @Override
        public Set<String> partsOfState(Object state) {
            return partsOf(encode(((StateWrapper<?>) state).content()));
        }

        @Override
        public boolean mayDropFieldsOf(String loss) {
            return release.acceptedLoss().equals(loss);
        }

        @Override
        public Set<String> partsOf(Encoded value) {
            return decode(value) instanceof Typed typed ? Set.of(typed.type(), release.fingerprint()) : Set.of();
        }
    }

    /** Starts the first release on all nodes. */
    MixedReleases(Release... releases) {
        super(
                newEngine(),
                0,
                SimGroup.of(
                        List.of("n1", "n2", "n3"),
                        Stream.of(releases)
                                .<StateMachine<?>>map(Release::machine)
                                .toList(),
                        null,
                        T,
                        List.of()),
                0);
        checker = new RaftChecker(group(), QuiescenceChecker.undisturbed(3)) {};
        tables = new TableProfile(releases[0].machine().initial(), 1, false);
        tables.calm();
        engine.calm();
        engine.addHosts(List.of(this));
        nodes().forEach(node -> start(node, releases[0]));
        pass(5_000);
    }

    private static SimEngine newEngine() {
        FaultProfile profile = new FaultProfile(Set.of(), 3, T.toNanos(), 1, null);
        return new SimEngine(1, profile, new SimEngine.Layout(3, 1, 1), new Trace(null), (node, why) -> {
            throw new AssertionError(why);
        });
    }

    /** Kills the node first if it runs. */
    void start(SimNode node, Release release) {
        if (node.up()) {
            node.host().crash(0);
        }
        deployed.put(node, release);
        node.host().start();
    }

    /** Stalls an actor for a minute. */
    void hang(SimNode node, ActorKind actor) {
        engine.stalled().begin(node, actor, now(), now() + 60_000 * FaultProfile.MILLI);
    }

    SimNode leader() {
        return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    /** Returns the call when it has ended. */
    SimCall ask(SimNode node, Command<?> command) {
        return run(node, calls.next(node, command, false, 20 * T.toNanos()));
    }

    /** The same with an idempotency key. */
    SimCall ask(SimNode node, String key, Command<?> command) {
        SimCall call = calls.next(node, command, false, 20 * T.toNanos());
        call.key = key;
        return run(node, call);
    }

    SimCall transferTo(SimNode node) {
        return run(node, calls.order(node, new AdminRequest.TransferLeadership(node.name()), 20 * T.toNanos()));
    }

    SimCall order(AdminRequest request) {
        return run(leader(), calls.order(leader(), request, 40 * T.toNanos()));
    }

    /** Returns at once. */
    SimCall submit(SimNode node, Command<?> command) {
        SimCall call = calls.next(node, command, false, 20 * T.toNanos());
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
        return call;
    }

    /** Returns at the election, before the request's result. */
    void elect(SimNode node) {
        SimCall call = calls.order(node, new AdminRequest.TransferLeadership(node.name()), T.toNanos());
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
        while (!node.leads()) {
            assertThat(call.failure).isNull();
            pass(1);
        }
    }

    private SimCall run(SimNode node, SimCall call) {
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
        while (call.status == SimCall.Status.OPEN) {
            pass(1);
        }
        return call;
    }

    void pass(long millis) {
        engine.runFor(millis * FaultProfile.MILLI);
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        if (node.name().equals("n3") && from == ActorKind.LOG) {
            if (lostFromThird.test(message.body())) {
                return;
            } else if (thirdReports) {
                thirdReports = false;
                var fit = new ReleaseFit(ReleaseFit.Adoption.ADOPTED, true);
                node.post(ActorKind.MACHINE, ActorKind.LOG, new LogMessage.ReleaseIs(fit));
            }
        }
        if (message.body() instanceof LogRpc.ReleaseChecked) {
            onChecked.run();
            engine.later(T.toNanos() / 5, "", () -> super.transmit(node, from, other, to, message));
        } else if (node.equals(slow) && message.body() instanceof LogRpc.TypesKnown) {
            engine.later(T.toNanos() * 9 / 10, "", () -> super.transmit(node, from, other, to, message));
        } else if (!losesCampaigns || !(message.body() instanceof ElectionRpc.CampaignNow)) {
            super.transmit(node, from, other, to, message);
        }
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        return deployed.get(node).machine();
    }

    @Override
    public Codec codec(SimNode node) {
        return new ReleaseCodec(
                group().codec(), deployed.get(node), strict, codes.getOrDefault(deployed.get(node), Code.UNKNOWN));
    }

    @Override
    public Predicate<Encoded> decodeCheck(SimNode node) {
        return new DecodeCheck(group().name(), node.name(), codec(node));
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return new ElectionSettings(timeout, node.equals(preferred) ? 1 : 0, OptionalInt.empty(), false);
    }

    @Override
    public EffectRunner effects(SimNode node) {
        return handlers == null
                ? null
                : new EffectRunner(
                        handlers.apply(deployed.get(node)),
                        codec(node),
                        1 << 16,
                        job -> engine.later(node, ActorKind.MACHINE, FaultProfile.MILLI, "", job),
                        new HandlerSlots(128),
                        held);
    }

    @Override
    public RaftChecker checker() {
        return checker;
    }

    @Override
    public TableProfile tables() {
        return tables;
    }

    @Override
    public NodeLimits limits() {
        return NodeLimits.WIDE;
    }

    @Override
    public boolean mayFailToFold(SimNode node) {
        return false;
    }

    @Override
    public ReplayMismatches mismatches(SimNode node) {
        return node.name().equals("n1") ? mismatches : new ReplayMismatches();
    }
}
