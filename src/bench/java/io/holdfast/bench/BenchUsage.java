package io.holdfast.bench;

/** The text of {@code --help}. */
final class BenchUsage {

    static final String TEXT = """
            Usage: ./holdfast bench [WORKLOAD] [options]

            Acquires and releases locks, one per client, on fresh three-node clusters on loopback, and prints
            cycles per second, latencies and the servers' CPU time. Needs nothing installed to measure Holdfast;
            the peers are measured where they are installed. ZooKeeper and RabbitMQ are called through their Java
            clients, and compared with Holdfast's Java client, which has the additional row holdfast-java.

              --clients 1,16,64,256   numbers of concurrent clients
              --warmup 8s             unmeasured time before each measurement
              --measure 10s           duration of each measurement
              --burn-in 5m            maximum warm-up before each kind of load; ends when the rate is level
              --rounds 1              how often everything is measured, in alternating order
              --clusters 1            with --workload client, workers or report, on how many fresh clusters of each
                                      system all rounds run
              --background-max 100    with the same workloads, the percentage of the machine that other programs may
                                      use; a round with more is repeated, in up to ten attempts
              --peers LIST            any of etcd, zookeeper, redis (locks), rabbitmq, nats (queue), hazelcast
                                      (client); or all (the default) or none
              --no-holdfast           measure the peers only
              --floor                 also measure a server that does nothing
              --secured               also measure Holdfast with a restricted API key on every request,
                                      with and without the audit log
              --workload locks        or queue (producers and consumers), or all (locks, cache and queues against
                                      all peers except redis, and the idle cluster, as one table; by default with
                                      --warmup 2s --measure 4s --rounds 3), or client (locks, cache and queues through the
                                      Java client of each system; by default with --warmup 1s --measure 4s
                                      --rounds 3 --burn-in 2m),
                                      or workers (the Python and TypeScript workers drain a queue; by default
                                      with --clients 16 --measure 5s --rounds 3 --burn-in 2m),
                                      or report (client, workers, failover and idle nodes, as the tables of the
                                      benchmark page and the README; by default with --instances 16,1 --warmup 1s
                                      --measure 5s --rounds 5 --clusters 2 --background-max 5 --burn-in 10m).
                                      Or, Holdfast only:
                                      growth (time and heap with 1, 10 and 100 times the baseline item count;
                                      by default with --warmup 1s --measure 3s --burn-in 3m), waiters (growth of
                                      waiters only), backlog (fill a long queue, restart the nodes, and
                                      drain it), holds (100,000 locks of 10,000 sessions),
                                      search (search and sort 10,000 queues), diagnosis (of 10,000 queues),
                                      cache (hits, a mix of reads and writes, write latency),
                                      backup (impact of a 1 GB backup on clients, and restore time),
                                      schedules (lateness of one schedule, and of 10,000 at once),
                                      failover (the time without locks when the leader is paused or killed),
                                      limits (cost of queue limits that are never reached), tenants (receives
                                      among 100,000 tenants), watchers (one change to 1,000 watchers),
                                      regression (a queue and a cache against --baseline)
              --parts LIST            with --workload client, any of locks, everyday, contended, mix, mix-copies,
                                      read-mostly, read-mostly-copies, reads,
                                      messages, prefetch, delivery, batches, topics; with report, also workers,
                                      failover and idle; default: all
              --instances 1           with --workload client or report, the numbers of client instances that each
                                      system's threads are spread over, such as 16,1; smaller thread counts are
                                      omitted
              --batch 1               messages per request, with --workload queue, backlog, limits or regression
              --messages 5000000      the queue length, with --workload backlog, or with workers instead of a length
                                      that lasts for --measure
              --implicit              Holdfast over raw sockets: a session per acquire instead of one per client
              --ttl 30s               the TTL of sessions, leases and keys
              --separately            only one cluster runs at a time (default: all run, one is measured)
              --url URL[,URL...]      measure this running cluster (then no peers unless named)
              --pids PID[,PID...]     its processes, to account for their CPU time
              --baseline FILE         the jar to compare with, for --workload regression
              --jar FILE              default target/holdfast.jar
              --java-options "..."    JVM options for the Holdfast nodes
              --dir DIR               the servers' data directory, default target/bench
              --keep                  keep the servers' data and logs
              --out FILE              the results as JSON, default a new file below --dir
            """;

    private BenchUsage() {}
}
