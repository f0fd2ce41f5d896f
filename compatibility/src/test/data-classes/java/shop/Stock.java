package shop;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import jakarta.validation.constraints.Positive;
import java.util.List;
import lombok.Builder;
import lombok.NonNull;
import lombok.Singular;
import lombok.Value;
import org.jspecify.annotations.Nullable;

/** A state machine of Lombok's values. */
@Value
@Builder(toBuilder = true)
public class Stock {
    @Singular
    List<Delivery> deliveries;

    @Value(staticConstructor = "of")
    public static class Shelf {
        String name;
    }

    @Value
    @Builder
    public static class Delivery {
        @NonNull
        Shelf shelf;

        @Positive
        int count;

        boolean isFragile;

        @Nullable
        String note;

        @org.jetbrains.annotations.Nullable
        String eMail;
    }

    @Value
    public static class Receive implements Command<Delivery> {
        Delivery delivery;
    }

    @Value
    public static class Deliveries implements Query<Stock> {}

    static StateMachine<Stock> machine() {
        return StateMachine.startingFrom(Stock.builder().build())
                .on(
                        Receive.class,
                        (stock, receive, meta) -> Applied.of(
                                stock.toBuilder()
                                        .delivery(receive.getDelivery())
                                        .build(),
                                receive.getDelivery()))
                .answering(Deliveries.class, (stock, query) -> stock)
                .covering(Receive.class, Deliveries.class);
    }
}
