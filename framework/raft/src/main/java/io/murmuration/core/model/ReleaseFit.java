package io.murmuration.core.model;

/**
 * How a member's release fits the data of a group that logs results. Its Machine reports that to its Log, which
 * announces it to the leader.
 *
 * @param unreadable whether the release has failed to read a value that may still be stored
 * @param indicesLacked how many of the group's indices it does not declare, or has wrong entries of
 * @param otherFacts whether the group has recorded other {@linkplain Codec#releaseFacts facts} than this release's
 * @param code its {@link Codec#releaseDigest}, or empty
 * @param facts a hash of its own facts, or empty
 */
public record ReleaseFit(
        Adoption adoption, boolean unreadable, int indicesLacked, boolean otherFacts, String code, String facts) {

    /** That of a release that can maintain all indices. */
    public ReleaseFit(Adoption adoption, boolean unreadable) {
        this(adoption, unreadable, 0, false, "", "");
    }

    /** That of a plain state, of a Machine that has yet to report, and of a member before 0.6.0. */
    public static final ReleaseFit UNKNOWN = new ReleaseFit(Adoption.UNKNOWN, false);

    /** Whether it is the last release that all running voters have had. */
    public enum Adoption {
        ADOPTED,
        /** It is being rolled out, or has been replaced. */
        NOT_ADOPTED,
        UNKNOWN
    }

    /** {@return whether it is known to be the adopted release} */
    public boolean isAdopted() {
        return adoption == Adoption.ADOPTED;
    }

    /** {@return whether it is known not to be the adopted release} */
    public boolean isUnadopted() {
        return adoption == Adoption.NOT_ADOPTED;
    }
}
