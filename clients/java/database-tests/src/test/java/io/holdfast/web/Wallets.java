package io.holdfast.web;

import org.springframework.data.jpa.repository.JpaRepository;

interface Wallets extends JpaRepository<Wallet, Long> {}
