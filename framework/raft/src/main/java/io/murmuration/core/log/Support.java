package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;

/** The highest feature level and machine version that one member, or each of several, allows to be activated. */
record Support(int featureLevel, int machineVersion) {
    /** What is assumed of a member that has announced nothing. */
    static final Support NONE = new Support(FeatureLevel.FLOOR, 0);

    static Support activeIn(Members members) {
        return new Support(members.featureLevel(), members.machineVersion());
    }

    static Support of(Capabilities capabilities) {
        return new Support(capabilities.featureLevel(), capabilities.machineVersion());
    }

    /** What both allow. */
    Support min(Support other) {
        return new Support(Math.min(featureLevel, other.featureLevel), Math.min(machineVersion, other.machineVersion));
    }

    boolean raises(Members members) {
        return raisesLevel(members) || raisesVersion(members);
    }

    boolean raisesLevel(Members members) {
        return featureLevel > members.featureLevel();
    }

    boolean raisesVersion(Members members) {
        return machineVersion > members.machineVersion();
    }

    /** The configuration that activates this. It lowers neither number. */
    Members activatedIn(Members members) {
        Members leveled = raisesLevel(members) ? members.withFeatureLevel(featureLevel) : members;
        return raisesVersion(members) ? leveled.withMachineVersion(machineVersion) : leveled;
    }
}
