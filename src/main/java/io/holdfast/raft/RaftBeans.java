package io.holdfast.raft;

import io.holdfast.cluster.AuditStatus;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.cluster.LifecycleStep;
import io.holdfast.cluster.LinkMonitor;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeProbe;
import io.holdfast.cluster.NodeRegions;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.cluster.ShutdownPhases;
import io.holdfast.cluster.load.LoadSurvey;
import io.holdfast.concurrent.CarrierWatchdog;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.Primitive;
import io.holdfast.core.UsageSource;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.config.HealthProperties;
import io.holdfast.raft.config.MemoryProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.config.VerifyProperties;
import io.holdfast.raft.group.GroupGates;
import io.holdfast.raft.group.MemoryLimit;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.health.NodeHealth;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.PeerTls;
import io.holdfast.security.tls.NodeCertificates;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/** The Spring beans of the Raft node. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
    NodeProperties.class,
    ClusterProperties.class,
    ConsensusProperties.class,
    GroupProperties.class,
    VerifyProperties.class,
    MemoryProperties.class,
    HealthProperties.class
})
class RaftBeans {

    @Bean
    @Fallback
    NodeRuntime processRuntime() {
        return NodeRuntime.PROCESS;
    }

    @Bean
    PeerDirectory peerDirectory(
            NodeProperties node, ClusterProperties cluster, @Value("${server.port:8080}") int httpPort) {
        return PeerDirectory.of(node, cluster, httpPort);
    }

    @Bean
    PeerTls peerTls(
            PeerDirectory peerDirectory,
            NodeRuntime runtime,
            ObjectProvider<NodeCertificates> certificates,
            @Value("${holdfast.security.trusted-network:false}") boolean trusted) {
        var shown = certificates.getIfAvailable();
        var tls = shown == null ? PeerTls.NONE : PeerTls.of(shown);
        tls.check(peerDirectory, trusted);
        return tls.over(runtime.sockets());
    }

    @Bean
    RaftNode raftNode(
            NodeProperties node,
            ClusterProperties cluster,
            ConsensusProperties tuning,
            GroupProperties groups,
            VerifyProperties verify,
            PeerDirectory peerDirectory,
            PeerTls tls,
            List<Primitive<?, ?>> primitives,
            ObjectProvider<LeaderResponder> responders,
            MemoryProperties memory,
            NodeRuntime runtime,
            PeriodicScheduler scheduler,
            NodeFigures.Settings settings,
            ObjectProvider<BuildProperties> build) {
        var sorted = primitives.stream()
                .sorted(Comparator.comparingInt((Primitive<?, ?> primitive) -> primitive.number()))
                .toList();
        var setup = new NodeSetup(
                node,
                cluster,
                tuning,
                groups,
                verify,
                peerDirectory,
                tls,
                List.copyOf(sorted),
                responders.stream().toList(),
                runtime,
                scheduler);
        var known = build.getIfAvailable();
        var version = Objects.requireNonNullElse(known == null ? null : known.getVersion(), "");
        long stateBytesMax = runtime.heapBytes() / 100 * memory.statePercent();
        return new RaftNode(setup, new RaftNode.Options(version, settings, () -> stateBytesMax, null, null));
    }

    @Bean
    RoutedDataGroups routedDataGroups(RaftNode raftNode) {
        return raftNode.services.dataGroups();
    }

    @Bean
    GroupGates groupGates(RaftNode raftNode) {
        return raftNode.replicas.gates();
    }

    @Bean
    MemoryLimit stateMemory(RaftNode raftNode) {
        return raftNode.replicas.memory();
    }

    @Bean
    UsageSource diskUsage(RaftNode raftNode) {
        return raftNode.replicas.disk();
    }

    @Bean
    UsageSource storeMemoryUsage(RaftNode raftNode) {
        // Not the object itself, which Spring would close before the databases.
        return raftNode.storage.shared().memory()::reportUsage;
    }

    @Bean
    MeterBinder idempotencyMeters(RaftNode raftNode) {
        return meters -> Gauge.builder(
                        "holdfast.idempotency.window",
                        () -> raftNode.local.groups().stream()
                                .mapToDouble(group -> group.state().idempotencyWindowMillis() / 1e3)
                                .min()
                                .orElse(Double.NaN))
                .description("How long idempotency keys are retained at the current load, in this node's busiest group")
                .baseUnit("seconds")
                .register(meters);
    }

    @Bean
    NodeSurvey nodeSurvey(RaftNode raftNode) {
        return raftNode.services.survey();
    }

    @Bean
    FindingSource nodeFindings(RaftNode raftNode, NodeFigures.Settings settings, DiagnosisProperties thresholds) {
        var membership = raftNode.membership;
        var replicas = raftNode.replicas;
        return new NodeFindings(
                raftNode.local,
                raftNode.bootstrap,
                membership.conflicts(),
                replicas.groups().electionTuner(),
                raftNode.services.health(),
                membership.views(),
                membership.load(),
                replicas.disk(),
                replicas.memory(),
                settings.errors(),
                thresholds);
    }

    @Bean
    LoadSurvey loadSurvey(RaftNode raftNode) {
        return raftNode.membership.load();
    }

    @Bean
    SnapshotBackup snapshotBackup(RaftNode raftNode) {
        return raftNode.services.backup();
    }

    @Bean
    ReplicaVerification replicaVerification(RaftNode raftNode) {
        return new ClusterVerification(
                raftNode.replicas.verifier(), raftNode.services.coordination(), raftNode.services.dataGroups());
    }

    @Bean
    PeerMessenger peerMessenger(RaftNode raftNode) {
        return raftNode.peers.messenger();
    }

    @Bean
    NodeRegions nodeRegions(RaftNode raftNode) {
        return raftNode.membership.nodeRegistry();
    }

    @Bean
    LinkMonitor linkMonitor(RaftNode raftNode) {
        return raftNode.replicas.groups().electionTuner();
    }

    @Bean
    PeriodicTask carrierWatchdog(PeriodicScheduler scheduler) {
        return scheduler.task(PeriodicWork.CARRIER_WATCHDOG, new CarrierWatchdog()::tick);
    }

    @Bean
    PeriodicTask roundTripRecording(PeriodicScheduler scheduler, RaftNode raftNode) {
        return scheduler.task(
                PeriodicWork.ROUND_TRIPS, raftNode.replicas.groups().electionTuner()::tick);
    }

    @Bean
    PeriodicTask clusterEventReporting(PeriodicScheduler scheduler, CoordinationGroup group) {
        return scheduler.task(PeriodicWork.CLUSTER_EVENTS, new ClusterEventReporter(group)::tick);
    }

    @Bean
    FeatureLevel featureLevel(RaftNode raftNode) {
        return raftNode.membership.features();
    }

    @Bean
    RatisCoordinationGroup ratisCoordinationGroup(RaftNode raftNode) {
        return raftNode.services.coordination();
    }

    @Bean
    NodeLifecycle nodeLifecycle(RaftNode raftNode) {
        return raftNode.lifecycle();
    }

    /** Starts after the web server has opened its port, and stops before it closes it. */
    @Bean
    LifecycleStep httpProbing(
            RaftNode raftNode,
            ObjectProvider<ServerProperties> server,
            Environment environment,
            ObjectProvider<NodeProbe> peers,
            ObjectProvider<AuditStatus> audit,
            ObjectProvider<RequestOutcomes> outcomes,
            HealthProperties health) {
        var probe = new HttpProbe();
        Runnable start = () -> {
            int port = environment.getProperty("local.server.port", Integer.class, -1);
            if (port > 0) {
                probe.open(server.getObject().getAddress(), port);
                raftNode.services
                        .health()
                        .start(
                                new NodeHealth.Sensors(
                                        probe::isWaiting,
                                        peers.getObject(),
                                        audit.getObject(),
                                        raftNode.storage.shared().syncs(),
                                        outcomes.getObject()),
                                health.onImpairment());
            }
        };
        return new LifecycleStep(ShutdownPhases.LEAD, start, () -> {
            raftNode.services.health().stop();
            probe.close();
        });
    }

    @Bean
    NodeLifecycle.Handover handover(RaftNode raftNode) {
        return raftNode.handover();
    }

    @Bean
    MeterBinder syncMeter(RaftNode raftNode) {
        return meters -> FunctionTimer.builder(
                        "holdfast.raft.log.sync",
                        raftNode.storage.shared().syncs(),
                        syncs -> syncs.totals().count(),
                        syncs -> syncs.totals().nanos(),
                        TimeUnit.NANOSECONDS)
                .description("Syncs of this node's Raft logs to its disk")
                .register(meters);
    }

    @Bean
    ShutdownDeadline shutdownDeadline(NodeRuntime runtime) {
        return new ShutdownDeadline(NodeParticipation.CLOSE_TIMEOUT.plusSeconds(10), runtime.exit());
    }

    /** Stops after the web server, and before the Raft node and the audit trail. */
    @Bean
    LifecycleStep shutdownDeadlineStart(ShutdownDeadline deadline) {
        return new LifecycleStep(1, () -> {}, deadline::start);
    }

    @Bean
    LifecycleStep shutdownDeadlineEnd(ShutdownDeadline deadline) {
        return new LifecycleStep(-1, () -> {}, deadline::cancel);
    }
}
