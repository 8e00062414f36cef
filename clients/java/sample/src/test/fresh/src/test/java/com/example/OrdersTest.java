package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.verify;

import io.holdfast.client.GrantLostException;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.test.AutoConfigureHoldfast;
import io.holdfast.test.HoldfastTester;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureHoldfast
class OrdersTest {

    @Autowired HoldfastTemplate holdfast;
    @Autowired HoldfastTester tester;
    @MockitoBean Warehouse warehouse;

    @Test
    void orderIsShipped() {
        holdfast.send("orders", "lamp");

        tester.awaitDrained("orders");

        verify(warehouse).remove("lamp");
        assertThat(tester.deadLetters("orders")).isZero();
    }

    @Test
    void lostLockFailsTheCall(@Autowired Orders orders) {
        doAnswer(call -> {
            tester.loseLock("stock/desk");
            return null;
        }).when(warehouse).remove("desk");

        assertThatThrownBy(() -> orders.ship("desk")).isInstanceOf(GrantLostException.class);
    }
}
