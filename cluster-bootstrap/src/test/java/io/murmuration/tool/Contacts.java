package io.murmuration.tool;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;

/** A service whose entities an operator corrects. It has the samples of the guide's repair and backfill. */
final class Contacts {
    private Contacts() {}

    record Contact(String region, long calls, Optional<String> country, String editor) {}

    sealed interface Change {
        String contact();
    }

    /** Applying it twice, or out of order, shows. */
    record Call(String contact, long expected) implements Change, Command<Long> {}

    record Credit(String contact, long calls) implements Change, Command<Void> {}

    record Note(String contact, String text, BigDecimal amount, LocalDate day, List<Integer> parts)
            implements Change, Command<String> {}

    // sample repair begins
    record Repair(String contact, Contact expected, Contact next) implements Change, Command<Void> {}

    static Applied<Contact, Void> repair(Contact contact, Repair repair, Meta meta) {
        return contact.equals(repair.expected()) || contact.equals(repair.next())
                ? Applied.of(repair.next())
                : Applied.rejected(contact, "It has changed since it was read.");
    }
    // sample repair ends

    // sample backfill begins
    record FillCountry(String contact, String country) implements Change, Command<Void> {}

    static Applied<Contact, Void> fillCountry(Contact it, FillCountry fill, Meta meta) {
        return it.equals(NONE) || it.country().isPresent()
                ? Applied.of(it) // It was deleted meanwhile, or a caller has set the field.
                : Applied.of(new Contact(it.region(), it.calls(), Optional.of(fill.country()), it.editor()));
    }
    // sample backfill ends

    record Show(String contact) implements Query<Contact> {}

    record WithCalls(long calls) implements Query<RowCount> {}

    static final Contact NONE = new Contact("r4", 0, Optional.empty(), "");

    private static final Index<Contact, Long> CALLS = Index.of("calls", Contact.class, Contact::calls);

    static EntityBuilder<Contact> builder() {
        return Entities.startingFrom(NONE, Change.class, Change::contact)
                .partitionedAt('/')
                .index(CALLS)
                .rejectingOnException()
                .on(
                        Call.class,
                        (it, call, meta) -> it.calls == call.expected
                                ? Applied.of(new Contact(it.region, it.calls + 1, it.country, it.editor), it.calls + 1)
                                : Applied.rejected(it, "It has " + it.calls + " calls."))
                .on(
                        Credit.class,
                        (it, credit, meta) -> Applied.of(new Contact(
                                it.region,
                                it.calls + credit.calls,
                                it.country,
                                meta.caller().orElse(""))))
                .on(
                        Note.class,
                        (it, note, meta) ->
                                Applied.of(it, note.text + "|" + note.amount + "|" + note.day + "|" + note.parts))
                .on(Repair.class, Contacts::repair)
                .on(FillCountry.class, Contacts::fillCountry)
                .answering(Show.class, Show::contact, (it, show) -> it)
                .counting(WithCalls.class, query -> CALLS.is(query.calls), (count, query) -> count);
    }

    static StateMachine<Entities<Contact>> machine() {
        return builder().build();
    }

    static ShardedGroup<Entities<Contact>> service(int replicas) {
        return ShardedGroup.of("crm", machine(), new ShardSettings(3, replicas));
    }
}
