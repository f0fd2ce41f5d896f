package io.murmuration.compatibility.life;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What the tenants' gift cards must contain. */
final class CardModel {
    /** An amount has two digits, so it sorts like its text. */
    record Gift(String key, String caller, String card, List<String> to, int cents) {}

    record Receipt(Gift gift, int reply) {}

    final List<Receipt> receipts = new ArrayList<>();
    /** The cards that have received a gift since they last gave one. */
    final Set<String> timers = new TreeSet<>();

    private final Map<String, Integer> balances = new TreeMap<>();
    private final Map<String, String> lastGifts = new TreeMap<>();

    static List<String> cardsOf(String tenant) {
        return Stream.of("/a", "/b", "/c").map(tenant::concat).toList();
    }

    Receipt give(Gift gift) {
        for (String card : gift.to()) {
            balances.merge(card, gift.cents(), Integer::sum);
            balances.merge(gift.card(), -gift.cents(), Integer::sum);
            lastGifts.put(card, gift.cents() + " " + card + " " + gift.caller());
            timers.add(card);
        }
        timers.remove(gift.card());
        Receipt receipt = new Receipt(gift, balances.get(gift.card()));
        receipts.add(receipt);
        return receipt;
    }

    List<Integer> balances(String tenant) {
        return cardsOf(tenant).stream()
                .map(card -> balances.getOrDefault(card, 0))
                .toList();
    }

    List<String> gifts(String tenant) {
        return cardsOf(tenant).stream()
                .filter(lastGifts::containsKey)
                .map(lastGifts::get)
                .sorted()
                .toList();
    }
}
