package io.murmuration.examples.bank.payments;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Finds account ids that the bank tells apart, although they were probably meant as one. */
public final class SimilarAccounts {
    /** The Cyrillic and Greek letters that look like a Latin one in upper or lower case, and those Latin letters. */
    private static final String FOREIGN = "авекмнорстухіјѕ" + "αβεζηικμνορτυχ";

    private static final String LATIN = "abekmhopctyxijs" + "abezhikmnoptyx";

    private SimilarAccounts() {}

    /** {@return each set of ids that differ only in letter case or in letters that look alike} */
    public static List<List<String>> among(Collection<String> accounts) {
        Map<String, List<String>> byLook = new LinkedHashMap<>();
        for (String account : accounts) {
            byLook.computeIfAbsent(look(account), look -> new ArrayList<>(1)).add(account);
        }
        return byLook.values().stream().filter(ids -> ids.size() > 1).toList();
    }

    private static String look(String account) {
        // Passing through upper case unites the forms of sigma and of sharp s. A Turkish capital I leaves its dot.
        String folded = Normalizer.normalize(account, Normalizer.Form.NFKD)
                .toLowerCase(Locale.ROOT)
                .toUpperCase(Locale.ROOT)
                .toLowerCase(Locale.ROOT)
                .replace("i\u0307", "i");
        StringBuilder look = new StringBuilder();
        folded.codePoints().forEach(c -> {
            int foreign = FOREIGN.indexOf(c);
            look.appendCodePoint(foreign < 0 ? c : LATIN.codePointAt(foreign));
        });
        return look.toString();
    }
}
