package io.murmuration.tool;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.Optional;

/** The classes that {@link Customers#release} loads once for each release. */
public final class CustomersRelease implements Customers<CustomersRelease.Customer> {
    record Customer(String email, long visits) {
        Customer {
            if (!email.contains("@")
                    && "strict".equals(Customer.class.getClassLoader().getName())) {
                throw new IllegalArgumentException("not an address");
            }
        }
    }

    record Visit(String key, String email) implements Command<Long> {}

    record Visits(String key) implements Query<Long> {}

    record Find(String key) implements Query<Customer> {}

    record First(String from) implements Query<Customer> {}

    record Browse(String from, int limit) implements Query<Long> {}

    @Override
    public StateMachine<Entities<Customer>> machine() {
        return Entities.startingFrom(new Customer("@", 0), Visit.class, Visit::key)
                .on(
                        Visit.class,
                        (old, visit, meta) ->
                                Applied.of(new Customer(visit.email(), old.visits() + 1), old.visits() + 1))
                .answering(Visits.class, Visits::key, (customer, query) -> customer.visits())
                .paging(
                        Browse.class,
                        query -> new KeyRange(query.from(), Optional.empty(), query.limit()),
                        (page, query) -> (long) page.entries().size())
                .answering(Find.class, Find::key, (customer, query) -> customer)
                .paging(
                        First.class,
                        query -> new KeyRange(query.from(), Optional.empty(), 1),
                        (page, query) -> page.entries().get(0).entity())
                .build();
    }

    @Override
    public Query<Customer> find(String key) {
        return new Find(key);
    }

    @Override
    public Query<Customer> firstFrom(String key) {
        return new First(key);
    }

    @Override
    public Command<Long> visit(String key, String email) {
        return new Visit(key, email);
    }

    @Override
    public Query<Long> visits(String key) {
        return new Visits(key);
    }

    @Override
    public Query<Long> page(String from, int limit) {
        return new Browse(from, limit);
    }
}
