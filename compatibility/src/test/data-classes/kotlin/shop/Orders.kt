package shop

import io.murmuration.machine.Applied
import io.murmuration.machine.Command
import io.murmuration.machine.Query
import io.murmuration.machine.Rejects
import io.murmuration.machine.StateMachine
import jakarta.validation.constraints.NotBlank
import jakarta.validation.constraints.Positive
import java.util.Optional

@JvmInline value class Sku(val text: String)

data class Item(val sku: Sku, @Positive val count: Int)

sealed interface Payment

data class Card(val number: String) : Payment

data object Cash : Payment

object Voucher : Payment

sealed class Refusal

data class Duplicate(val id: String) : Refusal()

data class Order(
    @field:NotBlank val id: String,
    val items: List<Item>,
    val payments: List<Payment>,
    val isGift: Boolean,
    val note: String?,
    val coupon: Optional<String>,
    val priority: Int = 0,
) {
    constructor(id: String) : this(id, emptyList(), emptyList(), false, null, Optional.empty())

    val isEmpty get() = items.isEmpty()
}

sealed interface Change

data class Place(val order: Order) : Change, Command<Order>, Rejects<Refusal>

data class Tip(@Positive val cents: Long) : Change, Command<Long>

data object Close : Change, Command<List<String>>

sealed interface Question

data class Find(val id: String) : Question, Query<Optional<Order>>

class PaidInCash : Question, Query<List<Order>>

data class Id(val text: String)

data class Orders(val all: Map<Id, Order> = emptyMap(), val tips: Long = 0, val tags: Set<String> = emptySet())

fun machine(): StateMachine<Orders> =
    StateMachine.startingFrom(Orders())
        .on(Place::class.java) { orders, (order), _ ->
            if (Id(order.id) in orders.all) Applied.rejectedWith(orders, Duplicate(order.id))
            else Applied.of(orders.copy(all = orders.all + (Id(order.id) to order)), order)
        }
        .on(Tip::class.java) { orders, tip, _ -> Applied.of(orders.copy(tips = orders.tips + tip.cents), orders.tips) }
        .on(Close::class.java) { orders, _, _ -> Applied.of(Orders(), orders.all.keys.map { it.text }) }
        .answering(Find::class.java) { orders, find -> Optional.ofNullable(orders.all[Id(find.id)]) }
        .answering(PaidInCash::class.java) { orders, _ -> orders.all.values.filter { Cash in it.payments } }
        .covering(Change::class.java, Question::class.java)
