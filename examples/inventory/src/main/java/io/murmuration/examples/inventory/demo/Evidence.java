package io.murmuration.examples.inventory.demo;

import java.util.List;

/**
 * What the demo observed, in three independent places: the client, the nodes and the warehouse.
 *
 * @param answers every final answer that the client got, including those to repeated requests
 * @param logs for each node, the commands that it applied
 * @param attempts every request that the warehouse got
 * @param faults the faults, in order
 * @param restocked the units that the client added
 * @param available the units that were available at the end
 */
record Evidence(
        List<Answer> answers,
        List<List<Entry>> logs,
        List<Attempt> attempts,
        List<Fault> faults,
        long restocked,
        long available) {

    enum Kind {
        RESTOCK,
        RESERVE,
        CONFIRM,
        EXPIRE,
        SHIPPED
    }

    /** The answer to a request for a reservation or its confirmation. */
    record Answer(String key, Kind kind, String reservation, boolean accepted) {}

    /** One application of a command. A rejected one counts too, so a fold cannot hide a duplicate. */
    record Entry(
            Kind kind,
            String reservation,
            boolean accepted,
            int quantity,
            long holdMillis,
            long term,
            long timeMillis,
            long elapsedMillis) {}

    /** One request to the warehouse. */
    record Attempt(String effectId, String reservation, int quantity, boolean accepted, long timeMillis) {}

    /** A fault, from the death of its victims until no reservation is open. */
    record Fault(String name, long fromMillis, long untilMillis) {
        boolean separates(long beforeMillis, long afterMillis) {
            return beforeMillis <= fromMillis && fromMillis <= afterMillis && afterMillis <= untilMillis;
        }
    }
}
