# The same rules as in docker/prometheus/rules.yml, where they are tested; a test keeps the two in sync.
# One file cannot serve both: Kustomize requires the fields of a Kubernetes object, and Prometheus rejects them.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  groups:
    - name: holdfast-cluster
      rules:
        # Notes need no action, and the listed codes have alerts of their own. Each node reports the whole cluster.
        - alert: HoldfastFinding
          expr: >-
            max by (holdfast_cluster, code, severity) (holdfast_findings{job="holdfast", severity!="note",
            code!~"node-down|node-lagging|majority-lost|no-leader|replica-diverged|replica-disputed|data-quarantined",
            code!~"disk-full|disk-low|heap-low|files-low|limit-near|certificate-expiring|key-expiring|lock-waiters",
            code!~"queue-full|queue-almost-full|dead-letters|queue-backlog-old|message-group-stuck",
            code!~"schedule-skipping|schedule-late|mirror-foreign|mirror-incomplete|write-back-stalled"}) > 0
          for: 5m
          annotations:
            summary: "{{ $labels.holdfast_cluster }} has the finding {{ $labels.code }}; run holdfast doctor"
            runbook: docs/operate/alerts.md#holdfastfinding

        - alert: HoldfastNotScraped
          expr: absent(up{job="holdfast"})
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: Prometheus scrapes no Holdfast node
            runbook: docs/operate/alerts.md#holdfastnotscraped

        - alert: HoldfastNodeDown
          expr: up{job="holdfast"} == 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} of {{ $labels.holdfast_cluster }} is not responding
            runbook: docs/operate/alerts.md#holdfastnodedown

        # A pod without an address is no target, so only the other nodes notice that it is missing. The node that reaches
        # the most others counts, and targets that are down are left to HoldfastNodeDown.
        - alert: HoldfastNodeMissing
          expr: >-
            min by (holdfast_cluster) (sum by (holdfast_cluster, instance) (holdfast_nodes{state=~"failed|unknown"}))
            - sum by (holdfast_cluster) (1 - up{job="holdfast"}) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "Nodes of {{ $labels.holdfast_cluster }} that neither respond nor are scraped: {{ $value }}"
            runbook: docs/operate/alerts.md#holdfastnodemissing

        # Without the nodes that had no vote when they were last scraped.
        - record: holdfast:voters:up
          expr: >-
            up{job="holdfast"} unless on (holdfast_cluster, instance)
            last_over_time(holdfast_raft_role{group="coordination", role="absent"}[1d]) == 1

        - alert: HoldfastMajorityLost
          expr: sum by (holdfast_cluster) (holdfast:voters:up) <= count by (holdfast_cluster) (holdfast:voters:up) / 2
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.holdfast_cluster }} has no majority; nodes up: {{ $value }}"
            runbook: docs/operate/alerts.md#holdfastmajoritylost

        - alert: HoldfastNoLeader
          expr: max by (holdfast_cluster, group) (holdfast_raft_role{role="leader"}) < 1
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: Group {{ $labels.group }} of {{ $labels.holdfast_cluster }} has no leader
            runbook: docs/operate/alerts.md#holdfastnoleader

        - alert: HoldfastSeveralLeaders
          expr: sum by (holdfast_cluster, group) (holdfast_raft_role{role="leader"}) > 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "{{ $value }} nodes claim to lead group {{ $labels.group }} of {{ $labels.holdfast_cluster }}"
            runbook: docs/operate/alerts.md#holdfastseveralleaders

        - alert: HoldfastLeaderChanges
          expr: max by (holdfast_cluster, group) (increase(holdfast_raft_leader_changes_total[15m])) > 6
          labels: {severity: warning}
          annotations:
            summary: >-
              {{ $value | humanize }} leader changes within 15 minutes
              in group {{ $labels.group }} of {{ $labels.holdfast_cluster }}
            runbook: docs/operate/alerts.md#holdfastleaderchanges

        - alert: HoldfastNodeStandsAside
          expr: >-
            max by (holdfast_cluster, group, node)
            (holdfast_raft_role{role=~"starting|candidate|listener|closed"}) == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} is neither leader nor follower in group {{ $labels.group }}
            runbook: docs/operate/alerts.md#holdfastnodestandsaside

        - alert: HoldfastNodeLags
          expr: holdfast_raft_commit_lag > 1000
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: >-
              Node {{ $labels.node }} lags behind by {{ $value | humanize }} committed entries in group
              {{ $labels.group }}
            runbook: docs/operate/alerts.md#holdfastnodelags

        - alert: HoldfastReplicaDiverged
          expr: holdfast_replica_verdict{verdict="diverged"} == 1
          labels: {severity: critical}
          annotations:
            summary: The replica of {{ $labels.group }} on node {{ $labels.node }} differs from a majority
            runbook: docs/operate/alerts.md#holdfastreplicadiverged

        - alert: HoldfastReplicasDisputed
          expr: holdfast_replica_verdict{verdict="disputed"} == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The replicas of {{ $labels.group }} differ, and node {{ $labels.node }} finds no majority
            runbook: docs/operate/alerts.md#holdfastreplicasdisputed

        - alert: HoldfastCommittedEntryConflict
          expr: holdfast_replica_verdict{verdict="conflicting"} == 1 or holdfast_quarantines{cause="conflicting"} > 0
          labels: {severity: critical}
          annotations:
            summary: Node {{ $labels.node }} had committed entries that the cluster has lost
            runbook: docs/operate/alerts.md#holdfastcommittedentryconflict

        - alert: HoldfastDataQuarantined
          expr: holdfast_quarantines{cause="diverged"} > 0
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} was rebuilt because a replica had diverged
            runbook: docs/operate/alerts.md#holdfastdataquarantined

        - alert: HoldfastNodeRestarts
          expr: changes(process_start_time_seconds{job="holdfast"}[30m]) > 2
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} restarted {{ $value }} times within 30 minutes
            runbook: docs/operate/alerts.md#holdfastnoderestarts

    - name: holdfast-requests
      rules:
        # Without the probes: readiness returns 503 by design.
        - record: holdfast:requests:rate5m
          expr: >-
            sum by (holdfast_cluster) (rate(
            http_server_requests_seconds_count{job="holdfast", uri!~"/actuator.*|/livez|/readyz"}[5m]))

        - record: holdfast:server_errors:rate5m
          expr: >-
            sum by (holdfast_cluster) (rate(http_server_requests_seconds_count
            {job="holdfast", outcome="SERVER_ERROR", uri!~"/actuator.*|/livez|/readyz"}[5m]))

        # A single failure in a quiet hour does not raise the alert.
        - alert: HoldfastServerErrors
          expr: >-
            holdfast:server_errors:rate5m / holdfast:requests:rate5m > 0.05
            and holdfast:server_errors:rate5m > 0.05
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: >-
              {{ $value | humanizePercentage }} of the requests to {{ $labels.holdfast_cluster }} fail with a server
              error
            runbook: docs/operate/alerts.md#holdfastservererrors

        # These requests never wait for a lock, so their duration is the commit time.
        - alert: HoldfastSlowCommits
          expr: >-
            histogram_quantile(0.99, sum by (holdfast_cluster, le) (rate(http_server_requests_seconds_bucket
            {job="holdfast", uri=~"/api/v1/.*/(release|release-all|extend|keepalive)"}[5m])))
            > 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: >-
              The 99th percentile of the commit time of {{ $labels.holdfast_cluster }} is {{ $value | humanizeDuration }}
            runbook: docs/operate/alerts.md#holdfastslowcommits

    - name: holdfast-locks
      rules:
        - alert: HoldfastWaitersPileUp
          expr: max by (holdfast_cluster) (holdfast_lock_waiters) > 1000
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $value | humanize }} requests are waiting for locks in {{ $labels.holdfast_cluster }}"
            runbook: docs/operate/alerts.md#holdfastwaiterspileup

        - alert: HoldfastDeadlocks
          expr: max by (holdfast_cluster) (increase(holdfast_lock_deadlocks_total[15m])) > 5
          labels: {severity: info}
          annotations:
            summary: "{{ $value | humanize }} deadlocks were broken in {{ $labels.holdfast_cluster }} in 15 minutes"
            runbook: docs/operate/alerts.md#holdfastdeadlocks

        - alert: HoldfastDeadlockSearchTruncated
          expr: max by (holdfast_cluster) (increase(holdfast_lock_deadlock_search_truncated_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: A deadlock search in {{ $labels.holdfast_cluster }} was aborted at its limit
            runbook: docs/operate/alerts.md#holdfastdeadlocksearchtruncated

        - alert: HoldfastSessionsExpiring
          expr: >-
            max by (holdfast_cluster) (holdfast_sessions)
            < 0.5 * max by (holdfast_cluster) (holdfast_sessions offset 5m)
            and max by (holdfast_cluster) (holdfast_sessions offset 5m) >= 20
          labels: {severity: warning}
          annotations:
            summary: More than half of the sessions of {{ $labels.holdfast_cluster }} ended within 5 minutes
            runbook: docs/operate/alerts.md#holdfastsessionsexpiring

    # Only the leader of a shard reports it; max_over_time bridges leader changes.
    - name: holdfast-queues
      rules:
        - alert: HoldfastQueueBacklogOld
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_queue_oldest_ready_seconds[2m])) > 900
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: >-
              A message in queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }}
              has waited {{ $value | humanizeDuration }} for a consumer
            runbook: docs/operate/alerts.md#holdfastqueuebacklogold

        - alert: HoldfastDeadLetters
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_queue_messages{state="dead"}[2m])) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }} has dead letters
            runbook: docs/operate/alerts.md#holdfastdeadletters

        # A throttled group alternates between both ages. The window spans what is too short for the backlog alert.
        - alert: HoldfastMessageGroupStuck
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_queue_oldest_blocked_seconds[3m])) > 900
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: >-
              A message in queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }}
              has waited {{ $value | humanizeDuration }} in a blocked or throttled group
            runbook: docs/operate/alerts.md#holdfastmessagegroupstuck

        - alert: HoldfastQueueAlmostFull
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_queue_used_ratio[1m])) >= 0.8 < 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: >-
              Queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }}
              is {{ $value | humanizePercentage }} full
            runbook: docs/operate/alerts.md#holdfastqueuealmostfull

        - alert: HoldfastQueueFull
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_queue_used_ratio[2m])) >= 1
          labels: {severity: warning}
          annotations:
            summary: Queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }} is full
            runbook: docs/operate/alerts.md#holdfastqueuefull

        # A subscription has one shard, so any leader reports its total. Sums of queues change with their members.
        - record: holdfast:queue_skipped:max
          expr: >-
            max by (holdfast_cluster, queue) (max_over_time(
            holdfast_queue_operations{kind="skipped", queue!="(others)", queue!="(temporary)"}[2m]))

        # In both rules, the second part covers a series that starts above zero in a cluster that was already scraped.
        - alert: HoldfastPublicationsSkipped
          expr: >-
            holdfast:queue_skipped:max > min_over_time(holdfast:queue_skipped:max[10m])
            or (holdfast:queue_skipped:max > 0 unless holdfast:queue_skipped:max offset 10m
            and on (holdfast_cluster) holdfast_queues offset 10m)
          labels: {severity: warning}
          annotations:
            summary: Queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }} has missed publications
            runbook: docs/operate/alerts.md#holdfastpublicationsskipped

        - alert: HoldfastPublicationsUnmatched
          expr: >-
            sum by (holdfast_cluster, topic) (increase(holdfast_topic_unmatched_total[10m]) > 0
            or (holdfast_topic_unmatched_total > 0 unless holdfast_topic_unmatched_total offset 10m
            and on (holdfast_cluster) holdfast_queues offset 10m))
          labels: {severity: warning}
          annotations:
            summary: >-
              Publications to topic {{ $labels.topic }} of {{ $labels.holdfast_cluster }}
              have matched no subscription
            runbook: docs/operate/alerts.md#holdfastpublicationsunmatched

        - alert: HoldfastScheduleLate
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_schedule_lateness_seconds[2m])) > 60
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: >-
              A schedule of queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }}
              is {{ $value | humanizeDuration }} late
            runbook: docs/operate/alerts.md#holdfastschedulelate

        - alert: HoldfastScheduleSkipping
          expr: max by (holdfast_cluster, queue) (max_over_time(holdfast_schedules_skipping[2m])) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: >-
              A schedule of queue {{ $labels.queue }} of {{ $labels.holdfast_cluster }}
              has skipped several occurrences in a row
            runbook: docs/operate/alerts.md#holdfastscheduleskipping

    - name: holdfast-caches
      rules:
        - alert: HoldfastMirrorStopped
          expr: holdfast_mirror_keeping{job="holdfast"} == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} does not mirror queues to Redis
            runbook: docs/operate/alerts.md#holdfastmirrorstopped

        - alert: HoldfastCacheNotWrittenBack
          expr: max by (holdfast_cluster, cache) (holdfast_cache_oldest_dirty_seconds) > 300
          labels: {severity: warning}
          annotations:
            summary: >-
              Changes of cache {{ $labels.cache }} of {{ $labels.holdfast_cluster }}
              have waited {{ $value | humanizeDuration }} for their write to Redis
            runbook: docs/operate/alerts.md#holdfastcachenotwrittenback

    - name: holdfast-resources
      rules:
        - alert: HoldfastLimitNear
          expr: >-
            max by (holdfast_cluster, limit)
            (holdfast_limit_ratio{job="holdfast", limit!~"queue-messages|queue-bytes"}) >= 0.8
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: The limit {{ $labels.limit }} is {{ $value | humanizePercentage }} used
            runbook: docs/operate/alerts.md#holdfastlimitnear

        - alert: HoldfastAuditTrailShort
          expr: holdfast_audit_retention_seconds{job="holdfast"} < 86400
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: The audit trail of node {{ $labels.node }} covers less than a day
            runbook: docs/operate/alerts.md#holdfastaudittrailshort

        - alert: HoldfastKeyExpiring
          expr: max by (holdfast_cluster) (holdfast_keys_expiring{job="holdfast"}) > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: API keys of {{ $labels.holdfast_cluster }} expire soon and have no successor
            runbook: docs/operate/alerts.md#holdfastkeyexpiring

        - alert: HoldfastDiskLow
          expr: disk_free_bytes{job="holdfast"} / disk_total_bytes{job="holdfast"} < 0.15
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} has {{ $value | humanizePercentage }} free disk space
            runbook: docs/operate/alerts.md#holdfastdisklow

        - alert: HoldfastDiskAlmostFull
          expr: disk_free_bytes{job="holdfast"} / disk_total_bytes{job="holdfast"} < 0.05
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Node {{ $labels.node }} has {{ $value | humanizePercentage }} free disk space
            runbook: docs/operate/alerts.md#holdfastdiskalmostfull

        - alert: HoldfastMemoryLow
          expr: >-
            jvm_memory_used_after_last_gc_bytes{job="holdfast", area="heap", id!~".*(Eden|Survivor|Young).*"}
            / jvm_memory_max_bytes{job="holdfast"} > 0.85
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The heap of node {{ $labels.node }} is {{ $value | humanizePercentage }} full after a collection
            runbook: docs/operate/alerts.md#holdfastmemorylow

        - alert: HoldfastGarbageCollection
          expr: jvm_gc_overhead{job="holdfast"} > 0.2
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} spends {{ $value | humanizePercentage }} of its time collecting garbage
            runbook: docs/operate/alerts.md#holdfastgarbagecollection

        - alert: HoldfastFilesLow
          expr: process_files_open_files{job="holdfast"} / process_files_max_files{job="holdfast"} > 0.8
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} uses {{ $value | humanizePercentage }} of its file descriptors
            runbook: docs/operate/alerts.md#holdfastfileslow

        - alert: HoldfastCertificateExpiring
          expr: min by (holdfast_cluster, node, bundle, source) (ssl_chain_expiry_seconds{job="holdfast"}) < 14 * 86400
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: >-
              A certificate in the {{ $labels.source }} of bundle {{ $labels.bundle }} on node {{ $labels.node }}
              has less than 14 days left
            runbook: docs/operate/alerts.md#holdfastcertificateexpiring

        - alert: HoldfastCertificateAlmostExpired
          expr: min by (holdfast_cluster, node, bundle, source) (ssl_chain_expiry_seconds{job="holdfast"}) < 2 * 86400
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: >-
              A certificate in the {{ $labels.source }} of bundle {{ $labels.bundle }} on node {{ $labels.node }}
              has less than 2 days left
            runbook: docs/operate/alerts.md#holdfastcertificatealmostexpired

        - alert: HoldfastErrorsLogged
          expr: increase(logback_events_total{job="holdfast", level="error"}[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary: Node {{ $labels.node }} has logged an error
            runbook: docs/operate/alerts.md#holdfasterrorslogged
