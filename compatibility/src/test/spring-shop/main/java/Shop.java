package com.example;

import io.murmuration.Feed;
import io.murmuration.machine.Entities;
import io.murmuration.projection.JdbcProjection;
import io.murmuration.projection.Projection;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    // sample service begins
    @Bean
    ShardedGroup<Entities<Customer>> service(
            @Value("${shop.shards}") int shards, @Value("${shop.replicas}") int replicas) {
        return ShardedGroup.of("shop", Customer.machine(), new ShardSettings(shards, replicas));
    }
    // sample service ends

    // sample report begins
    @Bean
    @Lazy(false)
    Projection report(ShardedService shop, DataSource database, @Value("${shop.report}") String name) {
        String add = "INSERT INTO revenue VALUES (?, ?, ?) ON CONFLICT (shard, customer)"
                + " DO UPDATE SET total = revenue.total + excluded.total";
        return JdbcProjection.of(name, Feed.of(shop, Customer.Placed.class), database)
                .onEvent((db, event) -> update(
                        db, add, event.shard(), event.key(), event.value().total()))
                .onState((db, state) -> {
                    if (state.value() instanceof Customer.Order order) {
                        update(db, add, state.shard(), state.key(), order.total());
                    }
                })
                .onReset((db, shard) -> update(db, "DELETE FROM revenue WHERE shard = ?", shard))
                .start();
    }

    private static void update(Connection db, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }
    // sample report ends

    @RestController
    record Orders(ShardedService shop) {
        @PostMapping("/customers/{customer}/orders/{order}")
        CompletionStage<Void> place(
                @PathVariable String customer, @PathVariable String order, @RequestParam BigDecimal total) {
            return shop.ask(new Customer.Place(customer, order, total));
        }
    }
}
