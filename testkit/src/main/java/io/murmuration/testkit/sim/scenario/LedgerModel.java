package io.murmuration.testkit.sim.scenario;

import static io.murmuration.testkit.sim.scenario.Ledger.CLEARING;
import static io.murmuration.testkit.sim.scenario.Ledger.ESCROW;
import static io.murmuration.testkit.sim.scenario.Ledger.tenantOf;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.scenario.Ledger.Account;
import io.murmuration.testkit.sim.scenario.Ledger.Accounts;
import io.murmuration.testkit.sim.scenario.Ledger.Declined;
import io.murmuration.testkit.sim.scenario.Ledger.Hold;
import io.murmuration.testkit.sim.scenario.Ledger.Journal;
import io.murmuration.testkit.sim.scenario.Ledger.Leg;
import io.murmuration.testkit.sim.scenario.Ledger.Line;
import io.murmuration.testkit.sim.scenario.Ledger.Pay;
import io.murmuration.testkit.sim.scenario.Ledger.Post;
import io.murmuration.testkit.sim.scenario.Ledger.Posting;
import io.murmuration.testkit.sim.scenario.Ledger.Receive;
import io.murmuration.testkit.sim.scenario.Ledger.Release;
import io.murmuration.testkit.sim.scenario.Ledger.Richest;
import io.murmuration.testkit.sim.scenario.Ledger.Statement;
import io.murmuration.testkit.sim.scenario.Ledger.Transfer;
import io.murmuration.testkit.sim.scenario.Ledger.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link Ledger} on ordinary maps, without calls, indices or partitions. An instance predicts one command. */
final class LedgerModel {
    final Map<String, Account> accounts = new TreeMap<>(KeyRange::compare);
    private final Map<String, Map<String, Posting>> postings = new TreeMap<>(KeyRange::compare);
    private final Map<String, Integer> transfers = new TreeMap<>();
    private final Object start;

    private final List<Action> actions = new ArrayList<>();
    private String caller = "";
    private int steps;
    /** The outermost rejection. */
    private @Nullable Declined declined;

    private boolean refused;

    @SuppressWarnings("unchecked") // the state is that of this machine
    LedgerModel(Object state) {
        this.start = state;
        Entities<Account> all = (Entities<Account>) state;
        all.page(KeyRange.all()).entries().forEach(entry -> accounts.put(entry.key(), entry.entity()));
        all.kind(Ledger.JOURNALS, Journal.class)
                .page(KeyRange.all())
                .entries()
                .forEach(entry -> transfers.put(entry.key(), entry.entity().transfers()));
        for (Optional<String> next = Optional.of(""); next.isPresent(); ) {
            RowPage<Posting> page = all.rows(Ledger.POSTINGS.all().continuingAt(next));
            page.entries().forEach(row -> rowsOf(row.entity()).put(row.key(), row.value()));
            next = page.next();
        }
    }

    private Map<String, Posting> rowsOf(String account) {
        return postings.computeIfAbsent(account, first -> new TreeMap<>());
    }

    private Account account(String key) {
        return accounts.getOrDefault(key, Ledger.NONE);
    }

    private int trial(String tenant) {
        return Ledger.accountsOf(tenant).stream()
                .mapToInt(key -> account(key).balance())
                .sum();
    }

    private List<Object> contents() {
        return List.of(accounts, postings, transfers);
    }

    // ---- commands

    void require(Command<?> command, Meta meta, Applied<?, ?> result) {
        caller = meta.caller().orElse("");
        Object reply = run(command instanceof Request<?> request ? request.command() : command);
        Object outcome = refused ? "a refusal" : declined != null ? declined : reply;
        Object actual = result.reason() == null ? result.reply() : result.rejection();
        List<Action> performed = new ArrayList<>();
        for (Action action : result.actions()) {
            if (action instanceof Action.Emit emit && emit.effect() instanceof Response<?, ?> response) {
                actual = response.value().isEmpty()
                        ? response.status()
                        : response.value().get(0);
            } else if (action instanceof Action.Emit emit && emit.effect() instanceof Request<?> request) {
                performed.add(
                        new Action.Emit(emit.key(), List.of(request.kind(), request.sender(), request.command())));
            } else if (!action.equals(Maintenance.SWEEP.timer())) {
                performed.add(action);
            }
        }
        LedgerModel after = new LedgerModel(result.state());
        List<?> found = Arrays.asList(actual, performed, after.contents());
        List<?> expected = declined == null
                ? Arrays.asList(outcome, actions, contents())
                : Arrays.asList(outcome, List.of(), new LedgerModel(start).contents());
        String what = command + " at index " + meta.index();
        if (after.accounts.keySet().stream().anyMatch(key -> after.trial(tenantOf(key)) != 0)) {
            throw Invariant.ATOMIC.violatedBy(
                    "A trial balance is not zero after " + what + ": " + after.accounts + ".");
        }
        if (!found.equals(expected)) {
            throw Invariant.ATOMIC.violatedBy(what + " gave " + found + ", but the model has " + expected + ".");
        }
    }

    private @Nullable Object run(Object command) {
        if (command instanceof Transfer transfer) {
            return transfer(transfer);
        } else if (command instanceof Leg leg) {
            leg(leg, 0);
            return account(leg.account()).balance();
        } else if (command instanceof Response<?, ?> response
                && response.command() instanceof Receive receive
                && RequestOrAnswer.awaitedIn(States.cells(start)).contains(response.id())) {
            pending(receive.payer(), 0, -1);
            if (response.status() != Response.Status.ACCEPTED) {
                move(receive.payer(), receive.amount(), CLEARING, true, 0);
            }
        }
        return null;
    }

    private List<Integer> transfer(Transfer transfer) {
        String tenant = tenantOf(transfer.journal());
        List<Integer> trials = new ArrayList<>();
        transfer.tried().forEach(this::attempt);
        for (Leg leg : transfer.legs()) {
            if (declined == null) {
                refused |= !tenantOf(leg.account()).equals(tenant);
                leg(leg, ++steps);
                trials.add(trial(tenant));
            }
        }
        if (declined == null ? trial(tenant) != 0 : !transfer.careless()) {
            declined = new Declined(Ledger.JOURNALS);
        }
        transfers.merge(transfer.journal(), 1, Integer::sum);
        actions.add(new Action.Publish(transfer.journal(), new Posting(0, caller, 0)));
        return trials;
    }

    /** A rejected leg leaves nothing behind but the steps that it has used. */
    private void attempt(Leg leg) {
        Map<String, Account> accountsBefore = new TreeMap<>(accounts);
        Map<String, Map<String, Posting>> postingsBefore = new TreeMap<>();
        postings.forEach((key, rows) -> postingsBefore.put(key, new TreeMap<>(rows)));
        int actionsBefore = actions.size();
        leg(leg, ++steps);
        if (declined != null) {
            declined = null;
            accounts.clear();
            accounts.putAll(accountsBefore);
            postings.clear();
            postings.putAll(postingsBefore);
            actions.subList(actionsBefore, actions.size()).clear();
        }
    }

    private void leg(Leg leg, int step) {
        String key = leg.account();
        Account before = account(key);
        String timer = TimerKey.prefix("", key) + "hold";
        if (leg instanceof Post post) {
            post(key, post.amount(), post.forced(), step);
        } else if (leg instanceof Hold hold) {
            move(key, -hold.amount(), ESCROW, false, step);
            pending(key, hold.amount(), 0);
            actions.add(new Action.Schedule(timer, Duration.ofMillis(hold.millis()), new Release(key)));
        } else if (leg instanceof Release) {
            move(key, before.held(), ESCROW, true, step);
            pending(key, -before.held(), 0);
            actions.add(new Action.Cancel(timer));
        } else if (leg instanceof Pay pay) {
            move(key, -pay.amount(), CLEARING, false, step);
            pending(key, 0, 1);
            actions.add(new Action.Emit(key, List.of("", key, new Receive(pay.to(), key, pay.amount()))));
        } else if (leg instanceof Receive receive) {
            move(key, receive.amount(), CLEARING, false, step);
        } else {
            post(tenantOf(key) + ESCROW, before.balance(), true, ++steps);
            declined = before.paying() > 0 ? new Declined(key) : declined;
            accounts.remove(key);
            postings.remove(key);
            actions.add(new Action.Cancel(timer));
        }
    }

    private void pending(String key, int held, int paying) {
        accounts.put(key, account(key).pending(held, paying));
    }

    private void move(String key, int amount, String other, boolean forced, int step) {
        refused |= key.endsWith(other);
        post(tenantOf(key) + other, -amount, forced, ++steps);
        post(key, amount, forced, step);
    }

    private void post(String key, int amount, boolean forced, int step) {
        Account old = account(key);
        Posting posting = new Posting(amount, caller, step);
        accounts.put(key, new Account(old.balance() + amount, old.postings() + 1, old.held(), old.paying()));
        rowsOf(key).put("p" + old.postings() % 2, posting);
        actions.add(new Action.Publish(key, posting));
        refused |= amount == Ledger.FAILING_AMOUNT;
        if (!forced && amount < 0 && old.balance() + amount < -Ledger.OVERDRAFT) {
            declined = new Declined(key);
        }
    }

    // ---- queries

    /** All lines of a query, whatever its limit. */
    List<Line> answer(Query<?> query) {
        if (query instanceof Trial trial) {
            return Ledger.accountsOf(trial.tenant()).stream()
                    .map(key -> new Line(key, account(key).balance()))
                    .toList();
        }
        List<Line> lines = new ArrayList<>();
        if (query instanceof Statement statement) {
            postings.forEach((key, rows) -> rows.values().forEach(row -> lines.add(new Line(key, row.amount()))));
            lines.removeIf(line -> !tenantOf(line.account()).equals(statement.tenant()));
            if (statement.credits()) {
                lines.removeIf(line -> line.amount() < 1);
                lines.sort(Comparator.comparingInt(Line::amount));
            }
            return Collections.unmodifiableList(lines);
        }
        accounts.forEach((key, account) -> lines.add(new Line(key, account.balance())));
        if (query instanceof Richest richest) {
            lines.removeIf(line -> !tenantOf(line.account()).equals(richest.tenant()));
            lines.sort(Comparator.comparingInt(Line::amount));
            Collections.reverse(lines);
        } else {
            lines.removeIf(line -> !line.account().startsWith(((Accounts) query).tenant() + "/"));
        }
        return Collections.unmodifiableList(lines);
    }
}
