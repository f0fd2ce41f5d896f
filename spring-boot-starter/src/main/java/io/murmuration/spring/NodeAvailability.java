package io.murmuration.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Makes the application live and ready only while its node is too, so that Actuator's probes need no configuration. It
 * publishes no events, which would override the states that the application sets.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private final NodeHealth health;

    NodeAvailability(NodeHealth health) {
        this.health = health;
    }

    @Override
    public <S extends AvailabilityState> @Nullable S getState(Class<S> type) {
        S published = super.getState(type);
        if (published == LivenessState.CORRECT && !health.isAlive()) {
            return type.cast(LivenessState.BROKEN);
        }
        if (published == ReadinessState.ACCEPTING_TRAFFIC && !health.isReady()) {
            return type.cast(ReadinessState.REFUSING_TRAFFIC);
        }
        return published;
    }
}
