package io.murmuration.compatibility.consumer.spring;

import com.example.inventory.Inventory;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot application with a node. */
@SpringBootApplication
public class InventoryApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(InventoryApplication.class, arguments);
    }

    // sample beans begins
    @Bean // Spring calls close() after the web server has finished its requests.
    MurmurationNode node() {
        return MurmurationNode.start(NodeConfig.load("-Dpekko.jvm-shutdown-hooks=off"));
    }

    @Bean
    Replica<Inventory> inventory(MurmurationNode node) {
        return node.start(Group.of("inventory", Inventory.machine()));
    }
    // sample beans ends

    // sample metrics begins
    @Bean
    MeterBinder murmurationMetrics(MurmurationNode node) {
        return Murmuration.get(node.system()).metrics();
    }
    // sample metrics ends

    @RestController
    record SlowController(Replica<Inventory> inventory) {
        @PostMapping("/restock/{delaySeconds}")
        long restock(@PathVariable long delaySeconds) {
            System.out.println("Restocking in " + delaySeconds + " s");
            return CompletableFuture.supplyAsync(
                            () -> new Inventory.Restock("bolt", 1),
                            CompletableFuture.delayedExecutor(delaySeconds, TimeUnit.SECONDS))
                    .thenCompose(inventory::ask)
                    .join();
        }
    }
}
