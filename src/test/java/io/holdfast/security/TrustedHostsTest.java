package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedHostsTest {

    private final TrustedHosts hosts = new TrustedHosts(
            List.of("Locks.example.org", "*.apps.example.org"),
            List.of("n1/raft.example.org:7080/https://n1.example.org/v1.example|http://inner.example.org:8080"),
            () -> "my-locks-12.my-locks-peers.shop.svc.k8s.example.org");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "192.0.2.7",
                "[::1]",
                "[::ffff:192.0.2.7]",
                "n1",
                "LOCALHOST.",
                "app.localhost",
                "host.docker.internal",
                "host.testcontainers.internal",
                "laptop.local",
                "locks.example.org.",
                "a.b.apps.example.org",
                "raft.example.org",
                "n1.example.org",
                "inner.example.org",
                "my-locks.shop",
                "my-locks-peers.shop",
                "any.other.svc",
                "any.other.svc.cluster.local",
                "any.other.svc.k8s.example.org",
                "my-locks-12.my-locks-peers",
                "my-locks-12.my-locks-peers.shop"
            })
    void nameThatNoStrangerCanOwnIsTrusted(String host) {
        assertThat(hosts.contains(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "other.example",
                "other.example.",
                "127.0.0.1.other.example",
                "localhost.other.example",
                "other.notlocal",
                "a.locks.example.org",
                "apps.example.org",
                "otherapps.example.org",
                "v1.example",
                "other.shop",
                "my-locks.shop.svc.other.example"
            })
    void publicNameIsNotTrusted(String host) {
        assertThat(hosts.contains(host)).isFalse();
    }

    @Test
    void nameOfTheMachineIsTrustedButNotItsDomain() {
        var machine = new TrustedHosts(List.of(), List.of(), () -> "db-1.eu.example.org");

        assertThat(machine.contains("db-1.eu.example.org")).isTrue();
        assertThat(machine.contains("db-2.eu.example.org")).isFalse();
    }

    @Test
    void usualNamesNeedNoLookup() {
        var offline = new TrustedHosts(List.of(), List.of(), () -> {
            throw new AssertionError("looked up the name of the machine");
        });

        assertThat(List.of("127.0.0.1", "n1", "holdfast.shop.svc")).allMatch(offline::contains);
    }
}
