// sample file begins
package com.example.seats;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;

public final class Main {
    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            ShardedService seats = node.start(ShardedGroup.of("seats", Seat.machine()));
            HttpApi.of(node.system(), seats)
                    .command(Seat.Hold.class) // POST /hold
                    .command(Seat.Buy.class) // POST /buy
                    .query(Seat.Find.class) // GET /find
                    .bind();
        });
    }
}
// sample file ends
