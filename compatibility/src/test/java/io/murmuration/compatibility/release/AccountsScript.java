package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.GroupClient;
import io.murmuration.compatibility.release.Accounts.Book;
import io.murmuration.compatibility.release.Accounts.Credit;
import io.murmuration.compatibility.release.Accounts.Letter;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends commands to a group or service of {@link Accounts}, and tracks what must become of them. */
final class AccountsScript {
    /** Each shard has two, and neighbors are on different shards. Some are outside ASCII, to pin the key hash. */
    static final List<String> ACCOUNTS = List.of("ann", "大卫", "cy", "\uD83D\uDC26", "dan", "fay");

    /** Starts the queues whose letters and credits the recording does not deliver. */
    static final String HELD = "held";

    /** Leaves time to finish the recording. Opening the data later skips 10 s of it, whatever the date. */
    private static final Duration SOON = Duration.ofSeconds(11);

    private static final Duration DISTANT = Duration.ofDays(1);

    private final List<Model> models;
    private final List<Recording.Call> calls = new ArrayList<>();
    private GroupClient client;

    /** The expected contents of one group. */
    private static final class Model {
        final Map<String, Long> balances = new TreeMap<>();
        final Map<String, List<String>> pending = new TreeMap<>();
        final Map<String, Long> dueTimes = new LinkedHashMap<>();
        int distantTimers;
        int heldEffects;

        void expect(String queue, String note) {
            pending.computeIfAbsent(queue, _ -> new ArrayList<>()).add(note);
        }
    }

    AccountsScript(GroupClient client) {
        this.client = client;
        this.models = Stream.generate(Model::new).limit(groupsOf(client).size()).toList();
    }

    GroupClient client() {
        return client;
    }

    /** Continues with a replica that was restarted. */
    void use(GroupClient restarted) {
        client = restarted;
    }

    /** The name of the group, or those of the shards by number. */
    static List<String> groupsOf(GroupClient client) {
        return client instanceof ShardedService service
                ? IntStream.range(0, service.definition().shards())
                        .mapToObj(service.definition()::groupName)
                        .toList()
                : List.of(client.group());
    }

    /** The state of the group, or those of the shards by number. */
    static List<Accounts> read(GroupClient client) {
        return client instanceof ShardedService service
                ? join(service.queryAll(new Accounts.Read())).perShard()
                : List.of(join(client.query(new Accounts.Read())));
    }

    /** Leaves keys with a reply, with a typed rejection, and with an exception. */
    void book(String round) {
        for (String account : ACCOUNTS) {
            for (long amount : new long[] {1_000, -1_000_000, 0}) {
                calls.add(Recording.call(client, round + " " + account + " " + amount, new Book(account, amount)));
            }
            modelOf(account).balances.merge(account, 1_000L, Long::sum);
        }
    }

    /** Leaves a completed effect for each account, and two that wait under one key. */
    void mail(String round) {
        for (String account : ACCOUNTS) {
            String name = client.group() + " " + round + " letter " + account;
            join(client.ask(new Accounts.Mail(account, new Letter(account, name, name))));
            for (String text : List.of(name + " 1", name + " 2")) {
                join(client.ask(new Accounts.Mail(account, new Letter(account, HELD + " " + name, text))));
                modelOf(account).expect(HELD + " " + name, text);
                modelOf(account).heldEffects++;
            }
        }
    }

    /** Leaves two credits in flight from each account. A third overtakes them, so the target's numbers have a gap. */
    void send(String round) {
        for (int at = 0; at < ACCOUNTS.size(); at++) {
            String from = ACCOUNTS.get(at);
            String to = ACCOUNTS.get((at + 1) % ACCOUNTS.size());
            String queue = round + " credit " + from;
            sendPending(from, new Credit(to, HELD + " " + queue, 10 + at));
            sendPending(from, new Credit(to, HELD + " " + queue, 100 + 2 * at));
            transfer(from, new Credit(to, queue, 1 + at));
        }
    }

    /** Sends a credit that is to stay in its sender's backlog. */
    void sendPending(String from, Credit credit) {
        transfer(from, credit);
        modelOf(credit.account()).expect(credit.queue(), "" + credit.amount());
        modelOf(from).heldEffects++;
    }

    /** Leaves timers that are due soon, not in the order of their creation, and one that is not. */
    void remind(String round) {
        for (String account : ACCOUNTS) {
            join(client.ask(new Accounts.Remind(account, round + " distant " + account, DISTANT)));
            modelOf(account).distantTimers++;
            remindSoon(account, round + " second " + account, SOON.plusSeconds(1));
            remindSoon(account, round + " first " + account, SOON);
        }
    }

    /** Cancels one timer of a round, and replaces another. */
    void revise(String round) {
        String account = ACCOUNTS.get(0);
        join(client.ask(new Accounts.Forget(account, round + " first " + account)));
        modelOf(account).dueTimes.remove(round + " first " + account);
        remindSoon(account, round + " second " + account, SOON);
    }

    /** How many effects each group has once all others than the held ones are delivered. */
    List<Integer> heldEffects() {
        return models.stream().map(model -> model.heldEffects).toList();
    }

    /** How many timers each group has while none has fired. */
    List<Integer> timers() {
        return models.stream()
                .map(model -> model.distantTimers + model.dueTimes.size())
                .toList();
    }

    /** Combines the expectations with the release's states, and with those of its deliveries that are from here. */
    Recording recording(List<Accounts> states, Map<String, String> deliveries) {
        List<Recording.Contents> groups = new ArrayList<>();
        for (Model model : models) {
            Map<String, List<String>> pending = new TreeMap<>(model.pending);
            List<String> timers = model.dueTimes.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .toList();
            if (!timers.isEmpty()) {
                pending.put(Accounts.TIMERS, timers);
            }
            groups.add(new Recording.Contents(
                    states.get(groups.size()).history(), pending, model.balances, model.distantTimers));
        }
        Map<String, String> own = new TreeMap<>(deliveries);
        own.keySet().removeIf(text -> !text.startsWith(client.group() + " "));
        return new Recording(groups, calls, own);
    }

    private void transfer(String from, Credit credit) {
        join(client.ask(new Accounts.Send(from, credit)));
        modelOf(from).balances.merge(from, -credit.amount(), Long::sum);
        modelOf(credit.account()).balances.merge(credit.account(), credit.amount(), Long::sum);
    }

    private void remindSoon(String account, String name, Duration delay) {
        long due = join(client.ask(new Accounts.Remind(account, name, delay)));
        // Timers that are due together fire in the order in which they were last set.
        modelOf(account).dueTimes.remove(name);
        modelOf(account).dueTimes.put(name, due);
    }

    private Model modelOf(String account) {
        return models.get(
                client instanceof ShardedService service ? service.definition().shardOf(account) : 0);
    }
}
