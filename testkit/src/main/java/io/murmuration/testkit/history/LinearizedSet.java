package io.murmuration.testkit.history;

/**
 * A mutable bit set of the operations that are linearized so far. Its {@link #image} is small, because operations take
 * effect roughly in call order and the set is a long run of ones with few gaps. Operations with an unknown outcome
 * would add many gaps, so they have separate bits.
 */
final class LinearizedSet {
    private final int answered;
    private final long[] words;
    private final long[] unknownWords;
    /** The first word that is not all ones. */
    private int lead;
    /** One past the last word that is not all zeros. */
    private int top;

    private int unknownTop;

    LinearizedSet(int answered, int unknown) {
        this.answered = answered;
        this.words = new long[(answered + 63) >>> 6];
        this.unknownWords = new long[(unknown + 63) >>> 6];
    }

    boolean contains(int id) {
        return id < answered
                ? (words[id >>> 6] & bit(id)) != 0
                : (unknownWords[(id - answered) >>> 6] & bit(id - answered)) != 0;
    }

    void add(int id) {
        if (id >= answered) {
            int word = (id - answered) >>> 6;
            unknownWords[word] |= bit(id - answered);
            unknownTop = Math.max(unknownTop, word + 1);
            return;
        }
        int word = id >>> 6;
        words[word] |= bit(id);
        top = Math.max(top, word + 1);
        while (lead < words.length && words[lead] == -1L) {
            lead++;
        }
    }

    void remove(int id) {
        if (id >= answered) {
            unknownWords[(id - answered) >>> 6] &= ~bit(id - answered);
            while (unknownTop > 0 && unknownWords[unknownTop - 1] == 0) {
                unknownTop--;
            }
            return;
        }
        int word = id >>> 6;
        words[word] &= ~bit(id);
        lead = Math.min(lead, word);
        while (top > 0 && words[top - 1] == 0) {
            top--;
        }
    }

    /**
     * Returns a compact form; two sets of one search are equal if and only if their images are. It stores only words
     * with a gap, because thousands of full words can follow one long-running operation.
     */
    long[] image() {
        int gaps = 0;
        for (int word = lead; word < top; word++) {
            gaps += words[word] == -1L ? 0 : 1;
        }
        long[] image = new long[1 + 2 * gaps + unknownTop];
        image[0] = (long) top << 32 | gaps;
        int at = 1;
        for (int word = lead; word < top; word++) {
            if (words[word] != -1L) {
                image[at++] = word;
                image[at++] = words[word];
            }
        }
        System.arraycopy(unknownWords, 0, image, at, unknownTop);
        return image;
    }

    private static long bit(int id) {
        return 1L << id;
    }
}
