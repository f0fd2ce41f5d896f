package io.murmuration.examples.shop.demo;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.shop.Sales;
import io.murmuration.examples.shop.Shop;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.JvmChild;

/** Runs a node of the shop until the demo exits. */
final class DemoNode {
    static final ShardedGroup<?> SERVICE = Shop.service(3).onRole("shop");

    private DemoNode() {}

    public static void main(String[] arguments) {
        JvmChild.endWithParent();

        MurmurationNode.run(arguments, node -> {
            GroupClient shop = node.start(SERVICE);
            String report = System.getProperty("shop.report", "");
            if (!report.isEmpty()) {
                var _ = Sales.start(shop, new SalesReport(report).pool());
            }
        });
        JvmChild.ready("");
    }
}
