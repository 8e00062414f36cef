package com.example;

import io.holdfast.spring.QueueListener;
import io.holdfast.spring.WithLock;
import org.springframework.stereotype.Component;

@Component
class Orders {

    private final Warehouse warehouse;

    Orders(Warehouse warehouse) {
        this.warehouse = warehouse;
    }

    @QueueListener("orders")
    @WithLock("'stock/' + #item")
    void ship(String item) {
        warehouse.remove(item);
    }
}
