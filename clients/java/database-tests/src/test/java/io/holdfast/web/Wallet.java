package io.holdfast.web;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Has the common kinds of mapping but no version, so only a lock prevents lost updates. */
@Entity
class Wallet {

    @Id
    @GeneratedValue
    Long id;

    long cents;

    String holder = "Ann";

    @Lob
    String terms = "none";

    @Embedded
    Address address = new Address();

    @ManyToOne(cascade = CascadeType.ALL)
    Wallet partner;

    @OneToMany(mappedBy = "wallet", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Card> cards = new ArrayList<>();

    @ElementCollection(fetch = FetchType.EAGER)
    Map<String, Integer> limits = new HashMap<>(Map.of("daily", 5));

    @ElementCollection
    @OrderColumn
    List<Address> deliveries = new ArrayList<>(List.of(new Address()));

    @PreUpdate
    void validate() {
        if (cents < 0) {
            throw new ArithmeticException("overdrawn");
        }
    }

    Card newCard() {
        var card = new Card();
        card.wallet = this;
        return card;
    }

    @Embeddable
    static class Address {
        String city = "Oslo";
    }

    @Entity(name = "Card")
    static class Card {

        @Id
        @GeneratedValue
        Long id;

        @ManyToOne
        Wallet wallet;

        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(referencedColumnName = "code")
        Voucher voucher;

        int uses;
    }

    @Entity(name = "Voucher")
    static class Voucher {

        @Id
        @GeneratedValue
        Long id;

        @Column(unique = true)
        String code = UUID.randomUUID().toString();

        @Version
        int version;

        int uses;
    }
}
