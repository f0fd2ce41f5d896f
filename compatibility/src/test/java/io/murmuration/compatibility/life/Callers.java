package io.murmuration.compatibility.life;

import static io.murmuration.compatibility.life.Waits.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.compatibility.life.Application.Money;
import io.murmuration.compatibility.life.Application.Sale;
import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardedGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Sends random commands to the service and to the model, and compares their replies. */
final class Callers {
    private final Life life;
    private final List<Sale> postponed = new ArrayList<>();

    Callers(Life life) {
        this.life = life;
    }

    /** Uses all that the deployed release offers, on every shard. It leaves requests and timers pending. */
    void write() {
        Release release = life.release;
        Node node = life.anyNode();
        life.tenants.write(node);
        if (life.model.orders.size() > 4) {
            cancel(life.pick(life.model.orders.values()));
        }
        for (int kind : release.vouchers.keySet()) {
            Command<Integer> redeem = node.application().redeem(kind);
            WrongAnswer.unlessEqual(node, redeem, ask(node, redeem), life.model.uses.merge(kind, 1, Integer::sum));
        }
        for (int shard = 0; shard < release.shards; shard++) {
            String customer = customerOn(shard);
            place(sale(customer, anyMail(), release.tags, release.currencies));
            for (int table : release.notes.keySet()) {
                String text = "text" + life.nextNumber();
                ask(node, node.application().annotate(customer, table, text));
                life.model.notes(table).put(customer, text);
            }
        }
    }

    /** Uses only what both releases of a rollout offer. A migration in one step may make the command wait. */
    void writeDuringRollout(Node node) {
        life.tenants.write(node);
        Sale sale = sale(anyMail());
        int form = node.release().form;
        try {
            placed(
                    node,
                    sale,
                    join(node.service().ask(sale.id(), node.application().place(sale))));
        } catch (NotAppliedException.Overloaded refused) {
            assertThat(life.cluster.nodes).as("%s", refused).anyMatch(other -> other.release().readsUpTo < form);
            assertThat(refused).hasMessageContainingAll("Place", "deploy it to all members first");
            postponed.add(sale);
        }
    }

    void sendPostponed() {
        postponed.forEach(this::place);
        postponed.clear();
    }

    /** Repeats the newest keyed command and another one. Only a migration may make one look like a new command. */
    void retry() {
        List<Model.Receipt> all = life.model.receipts;
        if (all.isEmpty()) {
            return;
        }
        for (Model.Receipt receipt : List.of(all.get(all.size() - 1), life.pick(all))) {
            Node node = life.anyNode();
            try {
                WrongAnswer.unlessEqual(node, receipt, send(node, receipt.sale()), receipt.reply());
            } catch (NotAppliedException.KeyReused reused) {
                assertThat(Math.max(receipt.form(), life.release.readsUpTo))
                        .as("%s: %s", receipt, reused)
                        .isGreaterThan(1);
            }
        }
    }

    Sale sale(String mail) {
        return sale(customerOn(life.random.nextInt(life.release.shards)), mail, 0, 0);
    }

    private Sale sale(String customer, String mail, int tag, int currency) {
        Money price = new Money(1 + life.random.nextInt(99), tag, currency);
        return new Sale(customer, "o" + (1000 + life.nextNumber()), "p" + life.random.nextInt(3), mail, price);
    }

    void place(Sale sale) {
        Node node = life.anyNode();
        placed(node, sale, send(node, sale));
    }

    /** Any running release may have led. Whichever fee it has acknowledged must stay. */
    private void placed(Node node, Sale sale, int reply) {
        int version = life.release.version;
        int charged = reply
                - life.model.spent.getOrDefault(sale.customer(), 0)
                - sale.price().cents();
        boolean possible =
                life.cluster.nodes.stream().anyMatch(any -> any.release().mayAdd(charged - version));
        int fee = possible ? charged : version + life.release.surcharge;
        WrongAnswer.unlessEqual(node, sale, reply, life.model.place(sale, fee, node.release().form));
    }

    void cancel(Sale sale) {
        Node node = life.anyNode();
        ask(node, node.application().cancel(sale));
        life.model.cancel(sale);
    }

    void forget(String customer) {
        Node node = life.anyNode();
        ask(node, node.application().forget(customer));
        life.model.forget(customer);
    }

    private static int send(Node node, Sale sale) {
        return join(node.service().ask(sale.id(), node.application().place(sale)));
    }

    private static <R> R ask(Node node, Command<R> command) {
        return join(node.service().ask(command));
    }

    private String anyMail() {
        return "m" + life.random.nextInt(4);
    }

    private String customerOn(int shard) {
        ShardedGroup<?> service = life.cluster.nodes.get(0).service().definition();
        return life.pick(IntStream.range(0, 100)
                .mapToObj(n -> "c" + n)
                .filter(key -> service.shardOf(key) == shard)
                .limit(2)
                .toList());
    }
}
