package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.verdict.Probe.EXTRA;

import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardedService;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Sends commands to one application, compares their replies with the model, and adds them to it. */
final class Writes {
    private final Model model;
    private final Place place;
    private final Random random;
    private int sent;

    Writes(Model model, Place place, Random random) {
        this.model = model;
        this.place = place;
        this.random = random;
    }

    /** Stores a new value. Either of two running releases may fold a command that asks for the extra. */
    void put(Mix mix, Instance from, boolean extra, Calls expected) {
        int number = 100 * ++sent;
        String key = "k" + number;
        boolean carried = place.isSentByCallers();
        boolean withExtra = extra && (carried ? from.form().hasExtra : mix.any(form -> form.hasExtra));
        long asked = place == Place.INITIAL ? Probe.INITIAL : number + (withExtra ? EXTRA : 0);
        Calls calls = carried && expected == Calls.SERVED ? ofValue(mix, withExtra) : expected;
        boolean mayLackExtra = mix.any(form -> carried ? form.dropsExtra : !form.hasExtra);
        String request = "Putting " + asked + " on " + from;
        calls.<Object>make(request, timeout -> from.client.ask(key, from.probe.put(key, asked), timeout))
                .ifPresent(reply -> {
                    Model.compare(request, from.probe.replied(reply), asked, mayLackExtra);
                    model.put(key, asked, from.probe.replied(reply));
                });
    }

    /** Each shard judges a release by its own data, and protects a voter that can read all of that. */
    void putExtraOnEachShard(Mix mix) {
        Instance from = mix.serving().get(0);
        if (from.client instanceof ShardedService service) {
            Set<Integer> shards = new HashSet<>();
            while (shards.size() < service.definition().shards()) {
                put(mix, from, true, Calls.SERVED);
                shards.add(service.definition().shardOf("k" + 100 * sent));
            }
        }
    }

    /** Both releases have a command with a value if the edit is safe and the value lacks the extra. */
    private static Calls ofValue(Mix mix, boolean extra) {
        if (mix.isUniform() || (mix.isSafe() && !extra)) {
            return Calls.SERVED;
        }
        return extra && !mix.target().hasExtra ? Calls.REFUSABLE : Calls.POSTPONABLE;
    }

    /** Lets the leader read a value, which either release may have written, and write it back. */
    void raise(Mix mix, Instance from) {
        if (List.of(Place.ENTITY, Place.ROW, Place.INDEX).contains(place)) {
            String key = List.copyOf(model.amounts.keySet()).get(random.nextInt(model.amounts.size()));
            long reply = ask(Calls.SERVED, from, from.probe.raise(key, 1)).orElseThrow();
            long expected = model.amounts.merge(key, 1L, Long::sum);
            boolean mayLackExtra = mix.dropsExtra() || mix.any(form -> form.has(Form.Feature.OLD_TABLE));
            Model.compare("Raising " + key + " on " + from, reply, expected, mayLackExtra);
        }
    }

    /** Uses the command that only one of the releases has. An attempt that may fail gets a key of its own. */
    void count(Mix mix, Instance from) {
        if (from.form().counts()) {
            boolean shared = !mix.any(form -> !form.counts());
            String key = shared ? "all" : "c" + ++sent;
            Calls calls = shared ? Calls.SERVED : mix.target().counts() ? Calls.POSTPONABLE : Calls.REFUSABLE;
            ask(calls, from, from.probe.count(key))
                    .ifPresent(reply ->
                            Model.compare("Counting on " + from, reply, model.counts.merge(key, 1L, Long::sum), false));
        }
    }

    /** Makes the timers show again what they hold. */
    void clearNotes(Instance from) {
        model.amounts.keySet().forEach(key -> ask(Calls.SERVED, from, from.probe.raise(key, 0)));
    }

    private Optional<Long> ask(Calls calls, Instance from, Command<Long> command) {
        String id = "id" + ++sent;
        return calls.make(command + " on " + from, timeout -> from.client.ask(id, command, timeout));
    }
}
