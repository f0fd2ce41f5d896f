package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the partitions of pending effects, and what they wait for. Only effects that are rows know theirs. */
final class EffectOwners {
    private static final int SEARCHED_MAX = 256;

    private final AppliedState<?> state;
    private final Partitions rule;

    /**
     * How far a key was searched for the effect of another partition.
     *
     * @param after the sequence number after which the search continues
     * @param found that partition, or null
     */
    record Search(long after, @Nullable String found) {
        static final Search NONE = new Search(-1, null);
    }

    EffectOwners(AppliedState<?> state) {
        this.state = state;
        this.rule = Partitions.of(state.blueprint().machine());
    }

    boolean areKnown() {
        return rule.isDeclared() && state.managed().areRows();
    }

    private RowEffects effects() {
        return (RowEffects) state.managed().effects;
    }

    /** The partition of a key's first effect, or an empty text. */
    String ofFirst(String queue) {
        return areKnown() ? RowEffects.partitionOf(effects().ownerOfFirst(queue), rule) : "";
    }

    /** Continues the search behind the first effect of a key, which belongs to the given partition. */
    Search otherBehind(String queue, String partition, Search former) {
        if (!areKnown()) {
            return former;
        }
        Search[] search = {new Search(former.after(), null)};
        int[] left = {SEARCHED_MAX};
        effects().scanQueue(queue, former.after(), (sequence, owner) -> {
            String other = RowEffects.partitionOf(owner, rule);
            boolean differs = owner.length > 0 && !other.equals(partition);
            search[0] = differs ? new Search(sequence - 1, other) : new Search(sequence, null);
            return !differs && --left[0] > 0;
        });
        return search[0];
    }

    /**
     * Keeps the order within a partition when a release begins or ceases to scope effect keys. Returns the other
     * spelling of a key under which an earlier effect of the same partition is pending, or null.
     */
    @Nullable
    String earlierThanFirst(String queue, String partition) {
        ManagedState.Effect first = areKnown() ? effects().first(queue) : null;
        if (first == null) {
            return null;
        }
        for (String spelling : otherSpellings(first, rule.effectPrefix(partition))) {
            String name = ManagedState.nameOf(spelling);
            if (effects().first(name) != null
                    && hasEarlier(name, partition, effects().sequenceOfFirst(queue))) {
                return name;
            }
        }
        return null;
    }

    private boolean hasEarlier(String queue, String partition, long than) {
        boolean[] found = {false};
        effects().scanQueue(queue, -1, (sequence, owner) -> {
            found[0] = sequence < than && RowEffects.partitionOf(owner, rule).equals(partition);
            return sequence < than && !found[0];
        });
        return found[0];
    }

    /** The key of an answer contains that of its request, which the sender may have scoped or not. */
    private List<String> otherSpellings(ManagedState.Effect effect, String prefix) {
        List<String> keys = new ArrayList<>(List.of(toggled(effect.key(), prefix)));
        String plain = effect.key().startsWith(prefix) ? keys.get(0) : effect.key();
        String sender = plain.startsWith(Response.KEY_PREFIX)
                ? senderOf(effect, state.blueprint().codec())
                : null;
        if (sender != null) {
            String other = Response.KEY_PREFIX
                    + toggled(plain.substring(Response.KEY_PREFIX.length()), rule.effectPrefix(sender));
            keys.addAll(List.of(other, prefix + other));
        }
        return keys;
    }

    private static String toggled(String key, String prefix) {
        return key.startsWith(prefix) ? key.substring(prefix.length()) : prefix + key;
    }

    static @Nullable String senderOf(ManagedState.Effect effect, Codec codec) {
        try {
            RequestOrAnswer<?> carrier = RequestOrAnswer.in(codec.decode(effect.value()));
            return carrier == null ? null : carrier.sender();
        } catch (Throwable undecodable) {
            ApplicationErrors.rethrowIfFatal(undecodable);
            return null; // its attempts fail with the same exception, and report it
        }
    }
}
