package io.holdfast.bench;

import java.util.List;
import java.util.Map;

/** The workloads of the benchmark, with their peers, their defaults and the options that they support. */
final class Workloads {

    /** The peer systems that a workload measures by default. */
    static final Map<String, List<String>> PEERS = Map.of(
            "locks",
            List.of("etcd", "zookeeper", "redis"),
            "workers",
            List.of("rabbitmq"),
            "queue",
            List.of("rabbitmq", "nats"),
            "all",
            List.of("etcd", "zookeeper", "rabbitmq", "nats"),
            "client",
            List.of("zookeeper", "redis", "hazelcast", "rabbitmq"),
            "report",
            List.of("zookeeper", "redis", "hazelcast", "rabbitmq", "etcd"),
            "failover",
            List.of());

    private static final Map<String, String> SHORT_ROUNDS =
            Map.of("--warmup", "1s", "--measure", "4s", "--rounds", "5", "--burn-in", "2m");

    /** Workloads with many measurements default to shorter runs. */
    static final Map<String, Map<String, String>> DEFAULTS = Map.ofEntries(
            Map.entry("workers", Map.of("--clients", "16", "--measure", "5s", "--rounds", "3", "--burn-in", "2m")),
            Map.entry("all", Map.of("--warmup", "2s", "--measure", "4s", "--rounds", "3")),
            Map.entry("client", Map.of("--warmup", "1s", "--measure", "4s", "--rounds", "3", "--burn-in", "2m")),
            Map.entry(
                    "report",
                    Map.of(
                            "--warmup",
                            "1s",
                            "--measure",
                            "5s",
                            "--rounds",
                            "5",
                            "--clusters",
                            "2",
                            "--background-max",
                            "5",
                            "--instances",
                            "16,1",
                            "--burn-in",
                            "10m")),
            Map.entry("growth", Map.of("--warmup", "1s", "--measure", "3s", "--burn-in", "3m")),
            Map.entry("waiters", Map.of("--burn-in", "60s")),
            Map.entry("failover", Map.of("--clients", "16", "--measure", "3s", "--rounds", "5")),
            Map.entry("limits", SHORT_ROUNDS),
            Map.entry("tenants", SHORT_ROUNDS),
            Map.entry("regression", SHORT_ROUNDS),
            Map.entry("watchers", Map.of("--warmup", "2s", "--measure", "40s", "--burn-in", "2m")));

    static final List<String> NAMES = List.of(
            "locks",
            "queue",
            "all",
            "client",
            "workers",
            "report",
            "growth",
            "backlog",
            "waiters",
            "search",
            "diagnosis",
            "holds",
            "cache",
            "backup",
            "schedules",
            "failover",
            "limits",
            "tenants",
            "watchers",
            "regression");

    /** The options that have no meaning for the workloads "client" and "report". */
    static final List<String> NOT_FOR_CLIENT =
            List.of("--floor", "--secured", "--implicit", "--separately", "--batch", "--messages", "--ttl");

    static final List<String> NOT_FOR_WORKERS =
            List.of("--floor --secured --implicit --separately --batch --ttl --warmup".split(" "));

    static final List<String> FOR_FAILOVER = List.of(
            "--workload --clients --warmup --measure --rounds --peers --jar --java-options --dir --keep".split(" "));

    /** A report describes clusters that it has started itself. */
    static final List<String> NOT_FOR_REPORT = List.of("--url", "--pids", "--no-holdfast");

    /** The workloads that support {@code --clusters} and {@code --background-max}. */
    static final List<String> REPEATABLE = List.of("client", "workers", "report");

    private Workloads() {}
}
