package io.murmuration.examples.ledger.demo;

import io.murmuration.examples.ledger.HalfTransfer;
import io.murmuration.examples.ledger.Tenant;
import io.murmuration.examples.ledger.Tenant.Transfer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.sharding.ShardedGroup;

/** A release of the ledger that credits each fee twice. Its replies and events look right. */
final class BadRelease {
    static final ShardedGroup<?> SERVICE = DemoNode.service(DemoNode.machine(BadRelease::transfer));

    private BadRelease() {}

    private static Applied<Tenant, String> transfer(Tenant tenant, Rows rows, Transfer transfer, Meta meta) {
        Applied<Tenant, String> result = tenant.transfer(rows, transfer, meta);
        transfer.legs().stream()
                .filter(leg -> leg.account().equals(Load.FEES))
                .forEach(fee -> rows.call(HalfTransfer.of(transfer.tenant(), fee.account(), fee.amount())));
        return result;
    }
}
