package com.example;

import static org.mockito.Mockito.verify;

import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.HoldfastTemplate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(classes = Orders.class)
@ImportAutoConfiguration(HoldfastAutoConfiguration.class)
class OrdersMockTest {

    @MockitoBean HoldfastTemplate holdfast;
    @MockitoBean Warehouse warehouse;

    @Test
    void shippingLocksTheItem(@Autowired Orders orders) {
        orders.ship("lamp");

        verify(holdfast).lock("stock/lamp");
        verify(warehouse).remove("lamp");
    }
}
