package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Where in which shard's log each operation was booked, according to the feed of the original cluster. */
final class Bookings {
    /** A caller's booking begins an operation. The others are the later steps of payments. */
    private record Booking(String id, String group, long index, boolean byCaller) {}

    /**
     * The operations that a cut contains.
     *
     * @param inFlight the payments among them that have a step after the cut
     */
    record Kept(Set<String> ids, Set<String> inFlight) {}

    private final List<Booking> all = new ArrayList<>();

    /** Reads the events of an idle ledger. Takes one caller of each tenant. */
    Bookings(Model model, List<Caller> auditors) {
        for (Caller auditor : auditors) {
            String group = DemoNode.SERVICE.groupName(DemoNode.SERVICE.shardOf(auditor.tenant()));
            for (JsonNode event :
                    Audit.events(auditor, model.postingsOf(auditor.tenant()).size())) {
                JsonNode booked = event.required("value");
                long index = booked.required("index").asLong();
                all.add(new Booking(booked.required("id").asText(), group, index, booked.hasNonNull("caller")));
            }
        }
    }

    /** Takes the last index of each shard. Throws if they keep a credit without its debit. */
    Kept within(Map<String, Long> stops) {
        Set<String> ids = new HashSet<>();
        Set<String> stepsBefore = new HashSet<>();
        Set<String> stepsAfter = new HashSet<>();
        for (Booking booking : all) {
            Long end = stops.get(booking.group());
            if (end == null) {
                throw new IllegalStateException("The cut lacks " + booking.group() + ": " + stops);
            }
            (booking.index() > end ? stepsAfter : booking.byCaller() ? ids : stepsBefore).add(booking.id());
        }
        stepsBefore.removeAll(ids);
        if (!stepsBefore.isEmpty()) {
            throw new IllegalStateException("The cut has later steps of payments without their first: " + stepsBefore);
        }
        stepsAfter.retainAll(ids);
        return new Kept(ids, stepsAfter);
    }
}
