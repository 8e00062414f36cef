package com.example;

import org.springframework.stereotype.Component;

@Component
class Warehouse {

    void remove(String item) {
        System.out.println("Removed: " + item);
    }
}
