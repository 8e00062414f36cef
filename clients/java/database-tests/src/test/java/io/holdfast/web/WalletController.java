package io.holdfast.web;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reads an entity before it calls a locked method. */
@RestController
class WalletController {

    private final Wallets wallets;
    private final WalletOperations operations;

    WalletController(Wallets wallets, WalletOperations operations) {
        this.wallets = wallets;
        this.operations = operations;
    }

    @PostMapping("/wallets/{id}")
    void pay(@PathVariable long id) {
        var wallet = wallets.findById(id).orElseThrow();
        operations.add(wallet.id);
    }
}
