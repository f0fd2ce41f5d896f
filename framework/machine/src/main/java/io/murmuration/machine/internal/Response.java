package io.murmuration.machine.internal;

import io.murmuration.machine.Action;
import io.murmuration.machine.Answer;
import java.util.List;
import java.util.UUID;

/**
 * An answer on its way to the sender of a request.
 *
 * @param value the reply or the typed rejection, if there is one. It is a list, because that may itself be an
 *     {@code Optional}
 * @param id identifies the request
 * @param kind the sender's kind
 * @param sender the sender's key
 * @param key the effect key of the request, after the mark of a {@linkplain #markedAsRefused refusal}
 * @param command the requested command
 * @param status the outcome
 */
public record Response<C, V>(UUID id, String kind, String sender, String key, C command, Status status, List<V> value)
        implements RequestOrAnswer<C> {
    /** Begins the effect key of an answer, unless that is scoped. */
    public static final String KEY_PREFIX = "answer/";

    private static final String REFUSED = "refused ";
    private static final String ENDED = "ended ";

    /** The outcomes of {@link Answer}, and one more. */
    public enum Status {
        /** The value is the reply. */
        ACCEPTED,
        /** The value is the rejection. */
        REJECTED,
        /** There is no value. */
        UNKNOWN,
        /** Never sent. The group in which an operator has discarded a carrier folds it, and sends {@link #UNKNOWN}. */
        DISCARDED,
        /**
         * The operator has discarded that answer too, because its fold fails, so the sender gets none. It is sent only
         * if it {@linkplain Response#endsWait ends the wait}.
         */
        ABANDONED
    }

    /** Sends it. The answers of one receiver to the requests of one effect key keep their order. */
    public Action.Emit emit() {
        return new Action.Emit(KEY_PREFIX + plainKey(), this);
    }

    /** A response without a value that {@linkplain #endsWait ends the wait}. It is marked like a refusal. */
    public Response<C, V> endingWait(Status next) {
        return new Response<>(id, kind, sender, mark(ENDED) + plainKey(), command, next, List.of());
    }

    /** Whether it makes the sender's group forget the request, or sends the response that does. */
    public boolean endsWait() {
        return hasMark(ENDED);
    }

    /**
     * Says that the framework has refused the request. The mark is in the key, which a sender does not read, because
     * its shard may run a release that could not decode another status or component.
     */
    public Response<C, V> markedAsRefused() {
        return new Response<>(id, kind, sender, mark(REFUSED) + key, command, status, value);
    }

    /** It includes the id, so that no application's key is taken for it. */
    private String mark(String word) {
        return word + id + " ";
    }

    private boolean hasMark(String word) {
        return key.startsWith(word) && key.startsWith(mark(word));
    }

    private String plainKey() {
        String word = hasMark(REFUSED) ? REFUSED : ENDED;
        return hasMark(word) ? key.substring(mark(word).length()) : key;
    }

    /** What the sender's fold receives. It may see the mark only if all members of its group do. */
    public Answer<Object> answer(boolean readsMark) {
        Object only = value.isEmpty() ? null : value.get(0);
        return switch (status) {
            case ACCEPTED -> new Answer<>(Answer.Outcome.ACCEPTED, only, null);
            case REJECTED -> new Answer<>(Answer.Outcome.REJECTED, null, only, readsMark && hasMark(REFUSED));
            case UNKNOWN, DISCARDED, ABANDONED -> new Answer<>(Answer.Outcome.UNKNOWN, null, null);
        };
    }

    @Override
    public String toString() {
        return "the answer " + status + value + " to " + command;
    }
}
