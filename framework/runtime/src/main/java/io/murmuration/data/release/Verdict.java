package io.murmuration.data.release;

/** What a difference means for a deployment, from the worst to the best. */
public enum Verdict {
    /** The release would stop, or miss or misread data. */
    BREAKING("breaking"),
    /** The release works if an operator does something before, during or after the deployment. */
    STEP("needs a step"),
    SAFE("safe");

    private final String label;

    Verdict(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }
}
