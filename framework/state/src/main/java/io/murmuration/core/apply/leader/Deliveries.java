package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.leader.LeaderPort.Attempt;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.ListedOutcomes.Verdict;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.EffectCompleted.Note;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.spi.Relayed;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the first effect of each key while this node leads. The next one starts only when the completion of its
 * predecessor has been applied, so no later leader goes back to an earlier effect. Not replicated, and not thread-safe.
 *
 * <p>Bounded by the backlog's keys, and on disk by a {@link DeliveryWindow}. Retries use at most half of the
 * concurrency, so that effects that hang cannot starve new ones. {@link Relayed} effects use none of it:
 * {@link Receivers} schedules them. Partitions take turns, and none gets the last eighth of the concurrency for itself.
 */
final class Deliveries {
    /**
     * Begins the name of the handler slots, the account and the window's part for partitions that use little of them.
     */
    private static final String FEW = "few ";

    /** How many effects the report of a hold names. */
    private static final int UNSETTLED_MAX = 10;

    private final AppliedState<?> state;
    private final EffectOwners owners;
    private final PartitionShares shares;
    private final DeliveryWindow window;
    private final DeliveryBytes inFlight = new DeliveryBytes();
    private final DeliveryLimits limits;
    private final LeaderPort port;
    /** Receives the entries that complete an effect without an attempt. */
    private final Consumer<Payload> completions;
    /** Null if the state machine has no relayed effects. */
    private final @Nullable Codec codec;

    private Receivers<Head> receivers;
    private final Map<String, Head> heads = new HashMap<>();

    /** By the id of a listed outcome, the head that is being completed with it. */
    private final Map<UUID, Head> claimed = new HashMap<>();

    private final PartitionTurns<Head> fresh = turns();

    /** The retries whose time has come. */
    private final PartitionTurns<Head> due = turns();

    private final PriorityQueue<Head> retries =
            new PriorityQueue<>(1, (one, other) -> Long.signum(one.deadline - other.deadline));
    /**
     * By type, the heads that wait for a slot. They have no attempt yet, so they can neither time out nor be given up.
     */
    private final Map<String, PartitionTurns<Head>> withoutSlot = new LinkedHashMap<>();

    /** Likewise by account, those that wait for memory. */
    private final Map<String, PartitionTurns<Head>> withoutMemory = new LinkedHashMap<>();

    /** By attempt id, which is also the order of their deadlines. */
    private final Map<Long, Head> running = new LinkedHashMap<>();
    /** The heads whose last attempt failed, in the order of their first failure. */
    private final Set<Head> failing = new LinkedHashSet<>();

    /** Those of them that hold up another partition. */
    private final Set<Head> holdingUp = new LinkedHashSet<>();

    /** By partition, the number of heads, and of running attempts that are not relayed. */
    private final Map<String, Integer> headsBy = new HashMap<>();

    private final Map<String, Integer> runningBy = new HashMap<>();

    /** Likewise of those that hold bytes. */
    private final Map<String, Integer> holdingBy = new HashMap<>();

    /** The partitions that have heads, and further keys outside the window. */
    private final Set<String> leftOut = new HashSet<>();

    /** The decision about all doubtful effects at the last step. */
    private Verdict standing = Verdict.ASK;

    private boolean holds;
    private int runningRetries;
    private long attempts;
    private long failures;

    /** The first effect of a key. Only a running attempt holds its value. */
    private final class Head {
        final UUID id;
        final String type;
        final int bytes;

        /** The name of its key. */
        final String queue;
        /** Null unless the effect is relayed. */
        final @Nullable String receiver;

        /** Empty without partitions. */
        final String partition;

        /** Its part of the window. */
        final String destination;

        ManagedState.@Nullable Effect effect;
        EffectOwners.Search behind = EffectOwners.Search.NONE;

        /** How often it has found an earlier effect under another spelling of its key. */
        int waits;

        long attempt;
        int attempts;
        /** When the running attempt times out, or the next one starts. */
        long deadline;

        /**
         * Where its bytes count. A handler may hang for one key, so the large effects of a type and their retries each
         * have their own. It changes only while no bytes are held.
         */
        String account;

        int heldBytes;
        long fill;
        String error = "";
        boolean hasFailed;
        boolean performed;
        boolean succeeded;
        boolean resultWaits;

        /** Whether its handler's result was invalid, so that only an operator starts another attempt. */
        boolean suspended;

        /** The listed outcome with which it is being completed. */
        @Nullable
        UUID claim;

        /** Whether a hold has met its attempt, which is therefore its last. */
        boolean held;

        /** That of the running attempt. */
        Source.Origin origin = Source.Origin.UNKNOWN;

        Head(ManagedState.Effect effect, String queue, @Nullable String receiver) {
            this.queue = queue;
            this.receiver = receiver;
            this.id = effect.id();
            this.bytes = DeliveryBytes.of(effect.value());
            this.type = effect.value().manifest();
            this.account = receiver != null ? receiver : bytes == 0 ? type : "large " + type;
            this.partition = owners.ofFirst(queue);
            boolean few = owners.areKnown() && window.areFew(headsBy.getOrDefault(partition, 0));
            this.destination = (few ? FEW : "") + (receiver == null ? type : receiver);
        }

        boolean fits() {
            return inFlight.admits(account, bytes);
        }

        void hold(int held) {
            inFlight.add(account, (long) held - heldBytes);
            if ((held == 0) != (heldBytes == 0)) {
                count(holdingBy, this, held == 0 ? -1 : 1);
            }
            heldBytes = held;
        }

        Attempt attempt() {
            ManagedState.Effect first = Objects.requireNonNull(effect);
            return new Attempt(attempt, state.blueprint().id(), first, attempts, fill, error, performed, origin);
        }

        /** Unlike {@link #receiver}, this also recognizes one that cannot be decoded. */
        private boolean isRelayed() {
            return state.blueprint().machine().commands().stream()
                    .anyMatch(command -> Relayed.class.isAssignableFrom(command) && type.startsWith(command.getName()));
        }

        ManagedView.Failing failing() {
            String other = behind.found();
            return new ManagedView.Failing(
                    queue,
                    type,
                    id,
                    attempts,
                    error,
                    resultWaits,
                    suspended,
                    isRelayed(),
                    other == null ? List.of() : List.of(partition, other));
        }
    }

    Deliveries(
            Blueprint<?> blueprint,
            AppliedState<?> state,
            DeliveryLimits limits,
            LeaderPort port,
            Consumer<Payload> completions) {
        this.completions = completions;
        this.state = state;
        this.owners = new EffectOwners(state);
        this.shares = new PartitionShares(state, inFlight::room);
        this.window = new DeliveryWindow(state);
        boolean relays = blueprint.machine().commands().stream().anyMatch(Relayed.class::isAssignableFrom);
        this.codec = relays ? blueprint.codec() : null;
        this.receivers = new Receivers<>(limits, Head::fits, head -> head.partition);
        this.limits = limits;
        this.port = port;
    }

    Set<String> unavailable() {
        return receivers.unavailable();
    }

    void limitData(HeapQuota room) {
        inFlight.limit(room);
    }

    void begin(boolean held, long now) {
        holds = held;
        backlog().listen(key -> firstChanged(key, backlog().first(key)));
        window.begin(now, this::found);
    }

    /** Starts or ends a hold. Attempts that are running end as usual, so that their results are logged. */
    void hold(boolean held, long now) {
        if (held == holds) {
            return;
        }
        holds = held;
        heads.values()
                .forEach(head -> head.held = head.receiver == null
                        && isHeld(Objects.requireNonNull(backlog().first(head.queue))));
        if (!held) {
            window.scanAll(now, this::found);
            return;
        }
        clearWaiting();
        List<Head> waiting = heads.values().stream()
                .filter(head -> head.receiver == null && !head.succeeded && !running.containsKey(head.attempt))
                .filter(head -> !head.suspended)
                .sorted(Comparator.comparing(head -> head.queue))
                .toList();
        for (Head head : waiting) {
            if (head.held) {
                forget(head);
            } else {
                enqueue(head);
            }
        }
    }

    /** Returns some of the held effects whose attempt is running, or whose completion is not applied. */
    List<UUID> unsettled() {
        return heads.values().stream()
                .filter(head -> head.held && !head.suspended)
                .map(head -> head.id)
                .sorted()
                .limit(UNSETTLED_MAX)
                .toList();
    }

    private void clearWaiting() {
        fresh.clear();
        due.clear();
        withoutSlot.clear();
        withoutMemory.clear();
        retries.clear();
    }

    private EffectBacklog backlog() {
        return state.managed().effects;
    }

    /** Abandons all attempts. The next leader repeats them. */
    void end() {
        backlog().listen(null);
        running.values().forEach(head -> port.abandon(head.attempt()));
        running.clear();
        inFlight.clear();
        heads.clear();
        claimed.clear();
        clearWaiting();
        holdingUp.clear();
        headsBy.clear();
        leftOut.clear();
        runningBy.clear();
        holdingBy.clear();
        if (backlog() instanceof RowEffects rows) {
            rows.forgetUse();
        }
        receivers = new Receivers<>(limits, Head::fits, head -> head.partition);
        failing.clear();
        runningRetries = 0;
    }

    private void firstChanged(String queue, ManagedState.@Nullable Effect first) {
        Head former = heads.get(queue);
        if (former != null && first != null && former.id.equals(first.id())) {
            // An operator asks for a retry.
            if (!former.succeeded && !running.containsKey(former.attempt)) {
                withdraw(former);
                former.suspended = false;
                if (former.held) {
                    forget(former); // The release finds it again.
                } else {
                    enqueue(former);
                }
            }
            return;
        }
        if (former != null) {
            forget(former);
        }
        if (former != null && !former.succeeded) {
            withdraw(former);
        }
        if (first != null) {
            track(queue, first, false);
        }
    }

    private void found(String queue) {
        if (!heads.containsKey(queue)) {
            track(queue, Objects.requireNonNull(backlog().first(queue)), true);
        }
    }

    private void track(String queue, ManagedState.Effect first, boolean scanned) {
        if (isHeld(first)) {
            return;
        }
        Head head = new Head(first, queue, receiverOf(first));
        if (window.admits(head.destination, scanned)) {
            heads.put(queue, head);
            count(headsBy, head, 1);
            enqueue(head);
        } else if (owners.areKnown() && headsBy.containsKey(head.partition)) {
            leftOut.add(head.partition);
        }
    }

    /** A held effect is never tracked, so it takes no memory and has no attempt. Sent commands are not held. */
    private boolean isHeld(ManagedState.Effect effect) {
        return holds && !isSent(effect);
    }

    private boolean isSent(ManagedState.Effect effect) {
        try {
            return limits.sent().includes(effect.value(), state.blueprint().codec());
        } catch (RuntimeException undecodable) {
            return false;
        }
    }

    private void forget(Head head) {
        claimed.remove(head.claim, head);
        head.hold(0);
        failing.remove(heads.remove(head.queue));
        holdingUp.remove(head);
        count(headsBy, head, -1);
        window.release(head.destination, head.hasFailed);
        if (!headsBy.containsKey(head.partition) && leftOut.remove(head.partition)) {
            window.leftOut(head.destination); // It has few keys again, so it need not wait for the large partitions.
        }
    }

    private static void count(Map<String, Integer> counts, Head head, int change) {
        counts.merge(head.partition, change, (former, added) -> former + added == 0 ? null : former + added);
    }

    /** Returns false if too many are failing. The head is then forgotten, as it is when the leader changes. */
    private boolean keepsFailing(Head head) {
        head.hasFailed = head.hasFailed || window.admitsFailure(head.destination);
        if (head.hasFailed) {
            showAsFailing(head);
        } else {
            forget(head);
        }
        return head.hasFailed;
    }

    private void showAsFailing(Head head) {
        failing.add(head);
        head.behind = owners.otherBehind(head.queue, head.partition, head.behind);
        if (head.behind.found() == null) {
            holdingUp.remove(head);
        } else {
            holdingUp.add(head);
        }
    }

    private void enqueue(Head head) {
        if (head.receiver == null) {
            fresh.add(head);
        } else {
            receivers.add(head.receiver, head);
        }
    }

    /** Ends a head's attempt or its wait. Takes linear time, but only an operator causes it. */
    private void withdraw(Head head) {
        if (running.containsKey(head.attempt)) {
            port.abandon(head.attempt());
            finish(head.attempt);
            if (head.receiver != null) {
                receivers.answered(head.receiver);
            }
        } else if (head.receiver != null) {
            receivers.remove(head.receiver, head);
        } else {
            fresh.remove(head);
            due.remove(head);
            withoutSlot.values().forEach(waiting -> waiting.remove(head));
            withoutMemory.values().forEach(waiting -> waiting.remove(head));
            retries.remove(head);
        }
    }

    private @Nullable String receiverOf(ManagedState.Effect effect) {
        try {
            return codec != null && codec.decode(effect.value()) instanceof Relayed<?> relayed
                    ? relayed.receiver()
                    : null;
        } catch (RuntimeException undecodable) {
            return null; // its attempts fail with the same exception, and report it
        }
    }

    /** Ends the attempts that have timed out, and starts those that may start. */
    void step(long now) {
        int timedOut = 0;
        for (Head head = oldestRunning(); head != null && Deadline.due(head.deadline, now); head = oldestRunning()) {
            timedOut += head.receiver == null ? 1 : 0;
            PartitionTurns<Head> waiting = withoutMemory.getOrDefault(head.account, withoutSlot.get(head.type));
            if (waiting != null) {
                waiting.preferNewest(head.partition); // The newest goes first, as below.
            }
            port.abandon(head.attempt());
            String error = "its handler did not complete within " + limits.timeoutNanos() / 1_000_000 + " ms";
            failed(head.attempt, error, head.receiver == null ? null : new Relayed.Unavailable(error, false), now);
        }
        followDecision(now);
        shares.prepare();
        window.scan(now, this::found);
        for (Head head = receivers.next(now); head != null; head = receivers.next(now)) {
            if (!awaitsEarlier(head, now)) {
                start(head, now);
            }
        }
        if (!withoutMemory.isEmpty()) {
            withoutMemory.values().forEach(waiting -> resume(waiting, now));
            withoutMemory.values().removeIf(PartitionTurns::isEmpty);
        }
        withoutSlot.values().forEach(waiting -> resumeThoseWithMemory(waiting, now));
        withoutSlot.values().removeIf(PartitionTurns::isEmpty);
        while (!retries.isEmpty() && Deadline.due(retries.element().deadline, now)) {
            due.add(retries.remove());
        }
        for (Head head = nextRetry(); head != null; head = nextRetry()) {
            startOrWait(due.take(head), now);
        }
        for (Head head = nextIn(fresh); head != null; head = nextIn(fresh)) {
            // The oldest are likely to hang like their predecessors, so the newest gets the place of a timeout.
            if (timedOut-- > 0) {
                fresh.preferNewest(head.partition);
            }
            startOrWait(fresh.take(head), now);
        }
        if (owners.areKnown()) {
            // A line may wait only for a partition that has its share, which must not delay those that have just
            // joined.
            withoutMemory.values().forEach(waiting -> resume(waiting, now));
            withoutMemory.values().forEach(waiting -> startThoseOfPartitionsWithoutBytes(waiting, now));
            withoutMemory.values().removeIf(PartitionTurns::isEmpty);
            withoutSlot.values().forEach(waiting -> resume(waiting, now));
            withoutSlot.values().forEach(waiting -> startThoseOfIdlePartitions(waiting, now));
            withoutSlot.values().removeIf(PartitionTurns::isEmpty);
        }
    }

    /** A decision about all effects ends the backoff of those that have had no attempt, as one about each would. */
    private void followDecision(long now) {
        Verdict decided = state.managed().outcomes.standing();
        if (decided != standing) {
            standing = decided;
            retries.stream().filter(head -> head.attempts == 0).forEach(fresh::add);
            retries.removeIf(head -> head.attempts == 0);
            window.leftOutUntil(now);
        }
    }

    private @Nullable Head nextIn(PartitionTurns<Head> waiting) {
        return waiting.isEmpty() || !hasRoom() ? null : waiting.next(this::mayStart);
    }

    private @Nullable Head nextRetry() {
        return due.isEmpty() || !hasRoom() || !hasRoomForRetry() ? null : due.next(this::mayRetry);
    }

    private boolean awaitsEarlier(Head head, long now) {
        String earlier = head.attempts > 0 ? null : owners.earlierThanFirst(head.queue, head.partition);
        if (earlier != null) {
            head.waits = Math.min(head.waits + 1, Long.SIZE);
            head.resultWaits = true;
            retryLater(
                    head, "it waits for an earlier effect of its partition, which has the key " + earlier, null, now);
        }
        return earlier != null;
    }

    /** Returns true unless the effect is to be delivered. After a restore, its receiver may have it already. */
    private boolean repeatsListed(Head head, long now) {
        ListedOutcomes outcomes = state.managed().outcomes;
        ManagedState.Effect effect = outcomes.isActive() ? backlog().first(head.queue) : null;
        ListedOutcomes.Match match = effect == null ? null : outcomes.match(effect);
        if (effect == null || match == null || match.verdict() == Verdict.DELIVER || isSent(effect)) {
            return false;
        }
        Encoded result = match.result();
        int bytes = result == null ? 0 : DeliveryBytes.of(result);
        if (match.verdict() == Verdict.ASK) {
            head.waits = Math.min(head.waits + 1, Long.SIZE);
            head.resultWaits = false;
            retryLater(head, match.question(head.id), null, now);
        } else if (inFlight.admits(head.account, bytes) && claims(head, match.outcome())) {
            head.waits = Math.min(head.waits + 1, Long.SIZE); // If its result is refused, the retries back off.
            head.hold(bytes);
            head.succeeded = true;
            holdingUp.remove(head);
            failing.remove(head);
            completions.accept(
                    new Payload.EffectCompleted(head.queue, head.id, result, null, noteOn(head, result, false)));
        } else {
            head.deadline = Deadline.after(now, limits.backoffNanos(1, head.id.hashCode()));
            retries.offer(head);
        }
        return true;
    }

    /** Effects with different keys can match one outcome, which only the entry of a completion uses up. */
    private boolean claims(Head head, @Nullable ListedOutcome outcome) {
        claimed.remove(head.claim, head);
        head.claim = outcome == null ? null : outcome.id();
        return outcome == null || claimed.putIfAbsent(outcome.id(), head) == null;
    }

    private void startOrWait(Head head, long now) {
        if (awaitsEarlier(head, now) || repeatsListed(head, now)) {
            return;
        }
        if (!head.fits() || withoutMemory.containsKey(head.account)) {
            awaitMemory(head);
        } else if (!withoutSlot.containsKey(head.type) && port.reserveHandler(head.type)) {
            start(head, now);
        } else {
            withoutSlot.computeIfAbsent(head.type, type -> turns()).add(head);
        }
    }

    private static PartitionTurns<Head> turns() {
        return new PartitionTurns<>(head -> head.partition);
    }

    private void awaitMemory(Head head) {
        withoutMemory.computeIfAbsent(head.account, account -> turns()).add(head);
    }

    private void resumeThoseWithMemory(PartitionTurns<Head> waiting, long now) {
        resume(waiting, now);
        for (Head head = waiting.next(any -> true); head != null && !head.fits(); head = waiting.next(any -> true)) {
            awaitMemory(waiting.take(head));
            resume(waiting, now);
        }
    }

    private void resume(PartitionTurns<Head> waiting, long now) {
        for (Head head = nextIn(waiting); head != null; head = nextIn(waiting)) {
            if (head.attempts > 0 && !mayRetry(head)) {
                head.deadline = now;
                retries.add(waiting.take(head));
            } else if (head.fits() && port.reserveHandler(head.type)) {
                start(waiting.take(head), now);
            } else {
                return;
            }
        }
    }

    /** The handlers of one partition may block all slots of a type, so partitions without an attempt have their own. */
    private void startThoseOfIdlePartitions(PartitionTurns<Head> waiting, long now) {
        while (hasRoom()) {
            Head head = waiting.next(each -> !runningBy.containsKey(each.partition));
            if (head == null
                    || !head.fits()
                    || (head.attempts > 0 && !hasRoomForRetry())
                    || !port.reserveHandler(FEW + head.type)) {
                return;
            }
            start(waiting.take(head), now);
        }
    }

    /** Likewise, they may hold all bytes of an account, so partitions that hold none have their own. */
    private void startThoseOfPartitionsWithoutBytes(PartitionTurns<Head> waiting, long now) {
        while (hasRoom()) {
            Head head = waiting.next(each -> !holdingBy.containsKey(each.partition)
                    && (each.attempts == 0 ? mayStart(each) : mayRetry(each))
                    && inFlight.admits(FEW + each.account, each.bytes));
            if (head == null || !(port.reserveHandler(head.type) || port.reserveHandler(FEW + head.type))) {
                return;
            }
            head.account = FEW + head.account;
            start(waiting.take(head), now);
        }
    }

    long wakeAt() {
        Head oldest = oldestRunning();
        return Deadline.earlier(
                Deadline.earlier(oldest == null ? Deadline.NEVER : oldest.deadline, receivers.wakeAt()),
                Deadline.earlier(awaitsRetry() ? retries.element().deadline : Deadline.NEVER, window.wakeAt()));
    }

    private boolean hasRoom() {
        return running.size() - receivers.running() < limits.concurrency();
    }

    private boolean mayStart(Head head) {
        return hasShare(head, running.size() - receivers.running(), limits.concurrency());
    }

    private boolean mayRetry(Head head) {
        return hasRoomForRetry() && mayStart(head) && hasShare(head, runningRetries, limits.concurrency() / 2);
    }

    /** In the last eighth of a limit, a partition may have one attempt, or a quarter of what is free. */
    private boolean hasShare(Head head, int used, int max) {
        int free = max - used;
        return !owners.areKnown()
                || free > Math.max(1, max / 8)
                || 4L * runningBy.getOrDefault(head.partition, 0) <= Math.max(0, free);
    }

    private boolean awaitsRetry() {
        return !retries.isEmpty() && hasRoom() && hasRoomForRetry();
    }

    private boolean hasRoomForRetry() {
        return runningRetries < Math.max(1, limits.concurrency() / 2);
    }

    private @Nullable Head oldestRunning() {
        return running.isEmpty() ? null : running.values().iterator().next();
    }

    private void start(Head head, long now) {
        head.effect = backlog().first(head.queue);
        head.hold(head.bytes);
        if (head.receiver == null) {
            count(runningBy, head, 1);
        }
        runningRetries += head.attempts > 0 && head.receiver == null ? 1 : 0;
        head.attempts = Math.min(head.attempts, Integer.MAX_VALUE - 1) + 1;
        head.attempt = ++attempts;
        head.deadline = Deadline.after(now, limits.timeoutNanos());
        // The first attempt claims no extra room, so that a receiver at its limit slows the sender down.
        long fill = head.receiver == null || head.attempts == 1 ? 0 : backlog().fill(head.queue, shares.limit());
        head.fill = fill > EffectBacklog.FULL ? fill : 0;
        if (head.receiver != null) {
            head.origin = state.managed().outcomes.originOf(Objects.requireNonNull(head.effect));
        }
        running.put(head.attempt, head);
        port.deliver(head.attempt());
    }

    /** Returns the entry that records a successful attempt, or null if the attempt was abandoned. */
    Payload.@Nullable EffectCompleted succeeded(
            long attempt, @Nullable Encoded result, Source.@Nullable Dependency receiver, boolean givenUp) {
        Head head = finish(attempt);
        if (head == null) {
            return null;
        }
        if (head.receiver != null) {
            receivers.answered(head.receiver);
        } else if (result != null) {
            head.hold(DeliveryBytes.of(result));
        }
        head.succeeded = true;
        holdingUp.remove(head);
        failing.remove(head);
        return new Payload.EffectCompleted(head.queue, head.id, result, receiver, noteOn(head, result, givenUp));
    }

    private Note noteOn(Head head, @Nullable Encoded result, boolean givenUp) {
        if (result == null) {
            return Note.NONE;
        } else if (givenUp) {
            return Note.GIVEN_UP;
        }
        ManagedState.Effect effect =
                result.manifest().equals(head.type) ? backlog().first(head.queue) : null;
        return effect != null && effect.value().equals(result) && !isSent(effect) ? Note.ECHOED : Note.NONE;
    }

    void failed(long attempt, String error, @Nullable Throwable cause, long now) {
        Head head = finish(attempt);
        if (head == null) {
            return;
        }
        head.resultWaits = false;
        if (head.receiver != null && cause instanceof Relayed.Unavailable why) {
            unavailable(head, head.receiver, why, now);
            return;
        }
        if (cause instanceof LeaderPort.InvalidResult) {
            suspend(head, error);
            return;
        }
        head.performed |= cause instanceof LeaderPort.ResultRefused;
        retryLater(head, error, cause, now);
    }

    /**
     * The head stays tracked, even during a hold, because a scan would start it again. It keeps its place in the
     * window, so a destination that is full of such heads starts no further effects.
     */
    private void suspend(Head head, String error) {
        failures++;
        head.error = ReplyLimits.truncated(error);
        head.performed = true;
        head.suspended = true;
        if (head.receiver != null) {
            receivers.answered(head.receiver);
        }
        showAsFailing(head);
        port.warn("suspends an effect until its handler is fixed (" + head.error + ") type=" + head.type + " id="
                + head.id);
    }

    /** The dry run has refused the result of a successful attempt, so its completion is not logged. */
    void resultRefused(Payload.EffectCompleted completed, Refusal refusal, long now) {
        Head head = heads.get(completed.key());
        if (head != null && head.succeeded && head.id.equals(completed.id())) {
            head.succeeded = false;
            head.hold(0);
            head.performed = true;
            head.resultWaits = refusal.cause().isTemporary() || refusal.cause() == FailureCause.UNREADABLE_ENTITY;
            retryLater(head, refusal.why(), refusal.thrown(), now);
        }
    }

    private void retryLater(Head head, String error, @Nullable Throwable cause, long now) {
        failures++;
        head.error = ReplyLimits.truncated(error);
        head.deadline = Deadline.after(
                now, limits.backoffNanos(head.attempts == 0 ? head.waits : head.attempts, head.id.hashCode()));
        if (head.receiver != null) {
            receivers.answered(head.receiver);
        }
        if (head.held) {
            forget(head);
        } else if (!keepsFailing(head)) {
            window.leftOutUntil(Deadline.after(now, limits.backoffMaxNanos()));
        } else if (head.receiver == null) {
            head.account = head.bytes == 0 ? head.type : "retried " + head.type;
            retries.add(head);
        } else {
            receivers.addAt(head.deadline, head.receiver, head);
        }
        port.report(
                "an effect will be retried (" + head.error + ") type=" + head.type + " id=" + head.id + " attempt="
                        + head.attempts,
                cause);
    }

    private void unavailable(Head head, String receiver, Relayed.Unavailable why, long now) {
        head.error = ReplyLimits.truncated(String.valueOf(why.getMessage()));
        receivers.unavailable(receiver, head, now);
        if (!keepsFailing(head)) {
            receivers.remove(receiver, head);
            window.leftOut(head.destination);
        }
        if (!why.isPlanned()) {
            failures++;
            if (receivers.mayReport(receiver, now)) {
                port.report("commands wait for their receiver (" + head.error + ") receiver=" + receiver, null);
            }
        }
    }

    /** Shows an effect as failing while Log refuses its completion. */
    void notLogged(Payload.EffectCompleted completed, String why) {
        Head head = heads.get(completed.key());
        if (head != null && head.id.equals(completed.id())) {
            head.error = "its completion cannot be logged, because " + why;
            head.resultWaits = true;
            failing.add(head);
        }
    }

    private @Nullable Head finish(long attempt) {
        Head head = running.remove(attempt);
        if (head != null) {
            head.effect = null;
            head.hold(0);
        }
        if (head != null && head.receiver == null) {
            count(runningBy, head, -1);
            runningRetries -= head.attempts > 1 ? 1 : 0;
        }
        return head;
    }

    ManagedView.Delivering view() {
        Set<Head> shown = holdingUp.isEmpty() ? failing : holdingUp;
        Head first = shown.isEmpty() ? null : shown.iterator().next();
        return new ManagedView.Delivering(
                running.size(), attempts, failures, failing.size(), first == null ? null : first.failing());
    }

    List<ManagedView.Failing> failing() {
        return failing.stream().map(Head::failing).toList();
    }
}
