package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Sessions;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.check.CallLog;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Simulates clients that each make one call at a time on any running node: commands, reads and local reads. Some calls
 * have a short timeout. A command with an idempotency key is retried, on any node. Not thread-safe.
 */
public final class SimClients implements CallLog {
    static final int CALL_TIMEOUTS = 10;

    private final RunningGroup group;
    private final SimRandom random;
    private final int count;
    private final int requestedCount;
    private final SimApplication application;
    private final long callTimeout;
    private final long thinking;
    private final double reads;
    private final List<SimCall> history = new ArrayList<>();

    private final @Nullable SimCall[] current;

    /** By caller: the keyed call that it repeats next. */
    private final @Nullable SimCall[] retries;

    private boolean closing;
    private int open;
    private int arrivals;

    SimClients(RunningGroup group, int count, int crowd, SimApplication application, SimRandom random) {
        this.group = group;
        this.count = count * crowd;
        this.requestedCount = count;
        this.application = application;
        this.retries = new @Nullable SimCall[this.count];
        this.random = random;
        this.current = new @Nullable SimCall[this.count];
        this.callTimeout = CALL_TIMEOUTS * group.group().electionTimeout().toNanos();
        this.thinking = group.thinking(count, random.between(2 * FaultProfile.MILLI, 200 * FaultProfile.MILLI));
        this.reads = random.nextDouble() * 0.6;
    }

    void begin() {
        for (int caller = 0; caller < count; caller++) {
            next(caller, random.around(group.thinking(count, FaultProfile.SECOND)));
        }
    }

    /** Stops new calls. */
    void close() {
        closing = true;
    }

    int open() {
        return open;
    }

    @Override
    public List<SimCall> history() {
        return history;
    }

    /** {@return all calls, in the order in which they were made} */
    public List<Call> calls() {
        return history.stream().map(call -> describe(call, call.caller)).toList();
    }

    @SuppressWarnings("unchecked") // the state was read from a replica of this machine
    private Call describe(SimCall call, int caller) {
        Query<?> query = call.query;
        return Calls.of(group.group().name(), call, caller, query, state -> {
            StateMachine<Object> machine = (StateMachine<Object>) group.machine(group.node(call.node));
            return machine.answer(state, Objects.requireNonNull(query));
        });
    }

    /** Submits a final command and a final read on each of the nodes. */
    void lastCalls(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            lastCommand(node);
            call(0, node, null, null, false, callTimeout);
        }
    }

    /** Submits a final command on each of the nodes, which need not be members. */
    void lastCommands(List<SimNode> nodes) {
        nodes.forEach(this::lastCommand);
    }

    /** Lets an operator retry all timers that are set aside. */
    void retryTimers(SimNode node) {
        call(0, node, new OperatorCall(SystemCommand.Kind.RETRY_TIMERS, ""), null, false, callTimeout);
    }

    /** Lets an operator rebuild an index. */
    void rebuild(SimNode node, String index) {
        call(0, node, new OperatorCall(SystemCommand.Kind.REBUILD_INDEX, index), null, false, callTimeout);
    }

    private void lastCommand(SimNode node) {
        Command<?> command = next(0);
        call(0, node, command, keyOf(command), false, callTimeout);
    }

    @Override
    public void ended(SimCall call) {
        open--;
        group.checkAvailability(call);
        if (call.caller < count && current[call.caller] == call) {
            current[call.caller] = null;
            application.workload().ended(describe(call, call.caller % requestedCount));
            // A caller that got its answer may have restarted before it could record that.
            if (call.key != null && random.chance(call.status == SimCall.Status.OK ? 0.2 : 0.9)) {
                retries[call.caller] = call;
            }
            if (!closing) {
                next(call.caller, random.around(thinking));
            }
        }
    }

    private void next(int caller, long wait) {
        group.later(wait, "", () -> {
            if (!closing && group.idle()) {
                next(caller, random.around(callTimeout / CALL_TIMEOUTS));
            } else if (!closing) {
                ask(caller);
            }
        });
    }

    private void ask(int caller) {
        SimNode node = group.nodes().get(random.nextInt(group.nodes().size()));
        // One client only reads. A writer blocks on a node that cannot commit, so it would never see stale state.
        boolean read = (caller % requestedCount == requestedCount - 1 && requestedCount > 1) || random.chance(reads);
        boolean local = random.chance(0.2);
        long timeout =
                random.chance(group.exempts(node, read) ? 1 : 0.1) ? random.around(callTimeout / 50) + 1 : callTimeout;
        if (!node.up()) {
            next(caller, 50 * FaultProfile.MILLI);
        } else if (read) {
            Query<?> query = application.workload().query(random, caller % requestedCount);
            call(caller, node, null, null, local && query == null, timeout);
            // A query is a linearizable read, to whose state the query's function is applied.
            history.get(history.size() - 1).query = query;
        } else {
            SimCall retry = retries[caller];
            retries[caller] = null;
            Command<?> command = retry == null ? next(caller) : Objects.requireNonNull(retry.command);
            call(caller, node, command, retry == null ? keyOf(command) : retry.key, false, timeout);
        }
    }

    private @Nullable String keyOf(Command<?> command) {
        String key = application.keys() == null ? null : application.keys().apply(random, command);
        if (key != null) {
            CombinedKeys.requireValid(key);
        }
        return key;
    }

    private Command<?> next(int caller) {
        Command<?> command;
        try {
            command = application.workload().next(random, caller % requestedCount);
        } catch (RuntimeException thrown) {
            throw new IllegalArgumentException("The workload throws " + thrown + " for caller " + caller + ".", thrown);
        }
        if (command == null) {
            throw new IllegalArgumentException(
                    "The workload returned null; return a command. The simulator generates reads itself.");
        }
        // The checker cannot follow an operator's change through a session that ends or forgets.
        boolean sessionsEnd = !group.limits().machine().sessions().equals(Sessions.Bounds.DEFAULT);
        boolean skipped = command instanceof OperatorCall operator
                && (sessionsEnd || (closing && operator.kind() == SystemCommand.Kind.REBUILD_INDEX));
        return skipped ? next(caller) : command;
    }

    /** Lets an additional client make one call. */
    void arrive(long timeout) {
        SimNode node = random.pick(group.nodes());
        if (node.up() && !group.idle()) {
            int caller = count + arrivals++;
            Command<?> command = random.chance(0.2) ? null : next(caller);
            call(caller, node, command, command == null ? null : keyOf(command), false, timeout);
        }
    }

    /** Submits a read that belongs to no client's sequence, so that such reads can overlap. */
    void read(SimNode node, long timeout) {
        ask(
                new SimCall(
                        history.size() + 1,
                        0,
                        node.name(),
                        null,
                        false,
                        group.now(),
                        timeout,
                        group.checker().committed()),
                node);
    }

    private void call(
            int caller, SimNode node, @Nullable Command<?> command, @Nullable String key, boolean local, long timeout) {
        // The answer must include all that any node knows to be committed, even if no client has seen it.
        long floor = group.checker().committed();
        SimCall call =
                new SimCall(history.size() + 1, caller, node.name(), command, local, group.now(), timeout, floor);
        call.key = key;
        call.name = command == null ? null : application.workload().authenticate(caller % requestedCount, command);
        if (caller < count) {
            current[caller] = call;
        }
        ask(call, node);
    }

    private void ask(SimCall call, SimNode node) {
        history.add(call);
        open++;
        group.post(node, ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
    }
}
