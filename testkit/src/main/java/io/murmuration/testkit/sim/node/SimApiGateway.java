package io.murmuration.testkit.sim.node;

import io.murmuration.GroupChange;
import io.murmuration.Indexed;
import io.murmuration.MembersView;
import io.murmuration.NotAppliedException;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.StopReason;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.gateway.ResultTranslator;
import io.murmuration.actor.gateway.UsageReporter;
import io.murmuration.actor.wait.WaitDriver;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Request;
import io.murmuration.core.model.AdminRequest;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The gateway of a group that an application has started. Its callers get stages, as from a real node. */
final class SimApiGateway extends SimGateway {
    private static final String NOT_A_VOTER = "This node is joining or leaving the group.";

    private final Placing placing;
    private final ResultTranslator replies;
    private final @Nullable UsageReporter usage;
    private final WaitDriver waits;
    private final Set<Submitted> unread = new LinkedHashSet<>();
    private final Map<Long, Submitted> pending = new TreeMap<>();
    private final List<Consumer<GroupChange>> watchers = new ArrayList<>();
    private long lastNumber;
    private boolean replicaUp;
    private ReplicaRole role = ReplicaRole.RECOVERING;
    private @Nullable StopReason stop;
    private String why = "The replica is being started.";
    private @Nullable String stopped;
    private List<String> voters = List.of();
    private long term;
    private @Nullable String leader;
    private @Nullable MembersView members;
    private @Nullable GroupChange view;

    /** A read of this node's state. Only a query can be sent to another node. */
    record Read(
            Function<Indexed<Object>, Object> answer,
            boolean local,
            @Nullable Query<?> query) {}

    /** A wait for a condition or, without one, for another version. */
    record Wait(
            Query<?> query,
            @Nullable Predicate<Object> condition,
            @Nullable String version) {
        @Override
        public String toString() {
            return "Wait[" + query + ", " + version + "]";
        }
    }

    /** A request, which is an encoded command, an admin request, a {@link Read} or a {@link Wait}. */
    private record Submitted(Object what, long askedAt, long deadline, PendingResult result, boolean remote) {
        @Override
        public String toString() {
            return what instanceof Read read ? "Read[" + read.query() + "]" : "Submitted[" + what + "]";
        }
    }

    SimApiGateway(SimNode node, Placing placing, SimRandom random) {
        super(node, placing.initialMembers(), random);
        this.placing = placing;
        this.replies = new ResultTranslator(node.group().name(), codec);
        this.usage = placing.kind() == Placing.Kind.CLIENT
                ? new UsageReporter(
                        this::toGroup, node.group().electionTimeout().toNanos(), nanos())
                : null;
        WaitDriver.Context context = new WaitDriver.Context(
                node.group().name(),
                node.name(),
                node.group().electionTimeout(),
                codec,
                usage != null
                        ? null
                        : (state, index, query) -> reading(query).answer().apply(new Indexed<>(index, state)),
                Integer.MAX_VALUE,
                node.environment().waitBudget(node));
        this.waits = new WaitDriver(context, core, driver, new SimWaits(this, usage));
    }

    // ---- for the callers

    <R> CompletionStage<R> submit(Object what, Duration timeout) {
        return submit(what, timeout, false);
    }

    private <R> CompletionStage<R> submit(Object what, Duration timeout, boolean remote) {
        Submitted request = new Submitted(what, nanos(), nanos() + timeout.toNanos(), new PendingResult(), remote);
        if (stopped == null) {
            unread.add(request);
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, request);
        } else {
            refuse(request, stopped);
        }
        return request.result().stage();
    }

    @SuppressWarnings("unchecked") // the state is that of this machine
    Read reading(Query<?> query) {
        StateMachine<Object> machine = (StateMachine<Object>) placing.group().machine();
        return new Read(read -> machine.answer(read.value(), query), false, query);
    }

    boolean leads() {
        return node.name().equals(leader);
    }

    void watch(Consumer<GroupChange> listener) {
        watchers.add(listener);
        GroupChange current = view;
        if (current != null) {
            node.environment().complete(node, () -> listener.accept(current));
        }
    }

    StatusReplies status() {
        UUID id = stopped == null ? driver.groupId() : null;
        List<StatusPart> parts = replicaUp && id != null ? node.statusParts() : List.of();
        boolean placeholder = placing.kind() == Placing.Kind.JOIN;
        StatusReplies.Down down = parts.isEmpty()
                ? new StatusReplies.Down(
                        replicaUp || stopped != null ? ReplicaRole.STOPPED : role,
                        stop,
                        why,
                        role == ReplicaRole.WAITING || placeholder ? voters : placing.initialMembers())
                : null;
        StatusReplies status = new StatusReplies(
                node.group().name(),
                id == null ? "" : id.toString(),
                node.name(),
                node.group().electionTimeout().toNanos(),
                down,
                "",
                core.view(nanos()),
                null,
                null,
                null,
                null,
                PeerNotices.NONE);
        for (StatusPart part : parts) {
            status = status.with(part);
        }
        return status;
    }

    /** The group has stopped on this node, and every request fails. */
    void end(String reason) {
        receive(new GatewayMessage.Close(reason, false));
        stopped = reason;
        leader = null;
        unread.forEach(request -> refuse(request, reason));
        pending.values().forEach(request -> refuse(request, reason));
    }

    // ---- messages

    @Override
    void receive(Object message) {
        if (message instanceof Submitted request) {
            unread.remove(request);
            take(request);
        } else if (message instanceof Message.ReadsDone done) {
            done.numbers().forEach(pending::remove);
            super.receive(done);
        } else if (message instanceof Wire wire && wire.body() instanceof ClientRpc.Query query) {
            serve(wire, query);
        } else if (message instanceof WatchMessage.MembersAre news) {
            members = MembersView.of(news.members());
        } else {
            note(message);
            super.receive(message);
        }
        passOnQueries();
        driver.updateTimer();
        GroupChange now = members == null ? null : new GroupChange(term, leader, members);
        if (now != null && !now.equals(view)) {
            view = now;
            // One completion, because the views must not overtake each other.
            node.environment()
                    .complete(node, () -> watchers.forEach(each -> each.accept(Objects.requireNonNull(view))));
        }
    }

    private void note(Object message) {
        if (message instanceof Message.ReplicaUp) {
            replicaUp = true;
        } else if (message instanceof GatewayMessage.ReplicaDown down) {
            replicaUp = false;
            leader = null;
            role = down.role();
            stop = down.stop();
            why = down.why();
        } else if (message instanceof GatewayMessage.LeaderIs news && replicaUp) {
            term = news.term();
            leader = news.leader();
        } else if (message instanceof GatewayMessage.MembersAre news) {
            voters = news.members().votingNodes();
        }
    }

    private void take(Submitted submitted) {
        if (submitted.what() instanceof Wait wait) {
            waits.start(new GatewayMessage.Await(
                    codec.encode(wait.query()),
                    wait.condition(),
                    wait.version(),
                    submitted.askedAt(),
                    submitted.deadline(),
                    submitted.result()));
            return;
        }
        Request request = new Request(++lastNumber, submitted.askedAt(), submitted.deadline());
        pending.put(request.number(), submitted);
        if (usage != null) {
            usage.request(submitted.deadline());
        }
        if (submitted.what() instanceof Encoded command) {
            driver.perform(core.ask(request, command, nanos()));
        } else if (submitted.what() instanceof AdminRequest adminRequest) {
            driver.perform(core.order(request, adminRequest, nanos()));
        } else if (submitted.what() instanceof Read read) {
            if (read.query() != null && (usage != null || core.forwardsQueries())) {
                driver.perform(core.query(request, codec.encode(read.query()), nanos()));
            } else {
                driver.perform(read.local() ? core.readLocal(request, nanos()) : core.read(request, nanos()));
            }
        }
    }

    /** A replica that is not a voter may never apply the index that a pending query waits for. */
    private void passOnQueries() {
        if (core.forwardsQueries()) {
            for (long number : core.withdrawReads(this::isMovable)) {
                Submitted request = Objects.requireNonNull(pending.remove(number));
                if (request.remote()) {
                    refuse(request, NOT_A_VOTER);
                } else {
                    take(request);
                }
            }
        }
    }

    private boolean isMovable(long number) {
        Submitted request = pending.get(number);
        return request != null && (request.remote() || (request.what() instanceof Read read && read.query() != null));
    }

    private void serve(Wire wire, ClientRpc.Query query) {
        Consumer<ClientRpc> reply = message -> send(
                Endpoint.GATEWAY,
                wire.from().node(),
                new Wire(wire.group(), new Peer(node.name(), query.gatewayId()), message));
        Consumer<String> refuse = reason -> reply.accept(
                new ClientRpc.QueryRefused(query.gatewayId(), query.id(), ClientRpc.Refusal.CLOSED, reason));
        UUID id = driver.groupId();
        if (id != null && !id.equals(wire.group())) {
            return;
        }
        if (!replicaUp || core.forwardsQueries()) {
            refuse.accept(replicaUp ? NOT_A_VOTER : why);
            return;
        }
        if (waits.serve(wire, query)) {
            return;
        }
        Read asked = reading((Query<?>) codec.decode(query.query()));
        Read read =
                new Read(state -> new Indexed<>(state.index(), asked.answer().apply(state)), false, null);
        var unused = this.<Indexed<?>>submit(read, Duration.ofMillis(Math.max(1, query.timeoutMillis())), true)
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        ClientRpc.Reply value = new ClientRpc.Reply.Replied(codec.encode(answer.value()));
                        reply.accept(new ClientRpc.Answer(query.gatewayId(), query.id(), answer.index(), value));
                    } else {
                        refuse.accept(String.valueOf(failure.getMessage()));
                    }
                });
    }

    // ---- effects

    private void complete(@Nullable Submitted request, Consumer<PendingResult.Claim> outcome) {
        if (request != null) {
            node.environment().complete(node, () -> outcome.accept(new PendingResult.Claim(request.result())));
        }
    }

    private void refuse(Submitted request, String reason) {
        complete(request, caller -> caller.fail(new NotAppliedException.Closed(reason)));
    }

    @Override
    public void send(Endpoint endpoint, String other, Wire wire) {
        super.send(endpoint, other, wire);
        if (usage != null) {
            usage.sending(core.detours(), nanos());
        }
    }

    @Override
    public void answer(Effect.Answer answer) {
        complete(pending.remove(answer.number()), caller -> replies.command(answer, caller));
    }

    @Override
    public void queryAnswer(Effect.QueryAnswer answer) {
        complete(pending.remove(answer.number()), caller -> replies.query(answer, caller));
    }

    @Override
    public void settled(Effect.Settled settled) {
        complete(pending.remove(settled.number()), caller -> caller.complete(MembersView.of(settled.members())));
    }

    @Override
    public void fail(Effect.Fail fail) {
        String name = node.group().name();
        complete(pending.remove(fail.number()), caller -> caller.fail(ResultTranslator.exception(fail, "", name)));
    }

    @Override
    public void read(Effect.Query query) {
        List<Submitted> reads = query.numbers().stream()
                .map(pending::get)
                .filter(Objects::nonNull)
                .toList();
        toMachine(new MachineMessage.Read(query.index(), (state, applied) -> {
            FailedCheck.run(() -> reads.forEach(request -> {
                Object value = ((Read) request.what()).answer().apply(new Indexed<>(applied, state));
                complete(request, caller -> caller.complete(value));
            }));
            node.post(ActorKind.MACHINE, ActorKind.GATEWAY, new Message.ReadsDone(query.handedOver(), query.numbers()));
        }));
    }
}
