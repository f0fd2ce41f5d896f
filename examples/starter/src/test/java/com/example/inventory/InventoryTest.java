package com.example.inventory;

import com.example.inventory.Inventory.Reserve;
import com.example.inventory.Inventory.Restock;
import com.example.inventory.Inventory.StockOf;
import io.murmuration.testkit.StateMachineTestKit;
import org.junit.jupiter.api.Test;

class InventoryTest {
    @Test
    void reservesOnlyWhatIsInStock() {
        StateMachineTestKit.of(Inventory.machine())
                .given(new Restock("bolt", 5), new Restock("nut", 9))
                .when(new Reserve("bolt", 3))
                .thenReply(2L)
                .and()
                .when(new Reserve("bolt", 3))
                .thenRejected("Only 2 of bolt in stock.")
                .and()
                .whenAsked(new StockOf("bolt"))
                .thenAnswer(2L);
    }
}
