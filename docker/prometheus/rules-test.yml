# Unit tests for the alert rules: promtool test rules docker/prometheus/rules-test.yml

rule_files:
  - rules.yml

evaluation_interval: 15s

tests:
  - name: one of three nodes fails and recovers
    interval: 15s
    input_series:
      - series: up{job="holdfast", holdfast_cluster="c", node="n1", instance="n1:8080"}
        values: 1x40
      - series: up{job="holdfast", holdfast_cluster="c", node="n2", instance="n2:8080"}
        values: 1x40
      - series: up{job="holdfast", holdfast_cluster="c", node="n3", instance="n3:8080"}
        values: 1x7 0x11 1x20
    alert_rule_test:
      - {eval_time: 2m45s, alertname: HoldfastNodeDown, exp_alerts: []}
      - eval_time: 3m15s
        alertname: HoldfastNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, holdfast_cluster: c, node: n3, instance: "n3:8080"}
            exp_annotations:
              summary: Node n3 of c is not responding
              runbook: docs/operate/alerts.md#holdfastnodedown
      - {eval_time: 6m, alertname: HoldfastNodeDown, exp_alerts: []}
      - {eval_time: 4m, alertname: HoldfastMajorityLost, exp_alerts: []}
      - {eval_time: 8m, alertname: HoldfastNotScraped, exp_alerts: []}

  - name: pods without an address are missing, unlike one that is down or restarts
    interval: 1m
    input_series:
      - series: up{job="holdfast", holdfast_cluster="one", instance="n1"}
        values: 1x30
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="one", instance="n1", state="failed"}
        values: 0x4 1x25
      - series: up{job="holdfast", holdfast_cluster="one", instance="n2"}
        values: 1x30
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="one", instance="n2", state="failed"}
        values: 0x4 1x25
      - series: up{job="holdfast", holdfast_cluster="one", instance="n3"}
        values: 1x4 stale
      - series: up{job="holdfast", holdfast_cluster="two", instance="n1"}
        values: 1x30
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="two", instance="n1", state="failed"}
        values: 0x4 1x25
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="two", instance="n1", state="unknown"}
        values: 0x4 1x25
      - series: up{job="holdfast", holdfast_cluster="two", instance="n2"}
        values: 1x4 stale
      - series: up{job="holdfast", holdfast_cluster="two", instance="n3"}
        values: 1x4 stale
      - series: up{job="holdfast", holdfast_cluster="down", instance="n1"}
        values: 1x30
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="down", instance="n1", state="failed"}
        values: 0x4 1x25
      - series: up{job="holdfast", holdfast_cluster="down", instance="n2"}
        values: 1x4 0x25
      - series: up{job="holdfast", holdfast_cluster="restart", instance="n1"}
        values: 1x30
      - series: holdfast_nodes{job="holdfast", holdfast_cluster="restart", instance="n1", state="failed"}
        values: 0x8 1x3 0x17
      - series: up{job="holdfast", holdfast_cluster="restart", instance="n2"}
        values: 1x8 stale _x3 1x17
    alert_rule_test:
      - {eval_time: 9m, alertname: HoldfastNodeMissing, exp_alerts: []}
      - eval_time: 12m
        alertname: HoldfastNodeMissing
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: one}
            exp_annotations:
              summary: "Nodes of one that neither respond nor are scraped: 1"
              runbook: docs/operate/alerts.md#holdfastnodemissing
          - exp_labels: {severity: warning, holdfast_cluster: two}
            exp_annotations:
              summary: "Nodes of two that neither respond nor are scraped: 2"
              runbook: docs/operate/alerts.md#holdfastnodemissing

  - name: two of three nodes fail
    interval: 15s
    input_series:
      - series: up{job="holdfast", holdfast_cluster="c", node="n1"}
        values: 1x40
      - series: up{job="holdfast", holdfast_cluster="c", node="n2"}
        values: 1x7 0x30
      - series: up{job="holdfast", holdfast_cluster="c", node="n3"}
        values: 1x7 0x30
    alert_rule_test:
      - {eval_time: 1m45s, alertname: HoldfastMajorityLost, exp_alerts: []}
      - eval_time: 3m
        alertname: HoldfastMajorityLost
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: c}
            exp_annotations:
              summary: "c has no majority; nodes up: 1"
              runbook: docs/operate/alerts.md#holdfastmajoritylost

  - name: two of four nodes are not a majority, but three of five are
    interval: 15s
    input_series:
      - series: up{job="holdfast", holdfast_cluster="four", node="n1"}
        values: 1x20
      - series: up{job="holdfast", holdfast_cluster="four", node="n2"}
        values: 1x20
      - series: up{job="holdfast", holdfast_cluster="four", node="n3"}
        values: 0x20
      - series: up{job="holdfast", holdfast_cluster="four", node="n4"}
        values: 0x20
      - series: up{job="holdfast", holdfast_cluster="five", node="n1"}
        values: 1x20
      - series: up{job="holdfast", holdfast_cluster="five", node="n2"}
        values: 1x20
      - series: up{job="holdfast", holdfast_cluster="five", node="n3"}
        values: 1x20
      - series: up{job="holdfast", holdfast_cluster="five", node="n4"}
        values: 0x20
      - series: up{job="holdfast", holdfast_cluster="five", node="n5"}
        values: 0x20
    alert_rule_test:
      - eval_time: 2m
        alertname: HoldfastMajorityLost
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: four}
            exp_annotations:
              summary: "four has no majority; nodes up: 2"
              runbook: docs/operate/alerts.md#holdfastmajoritylost

  - name: nothing is scraped
    interval: 15s
    input_series:
      - series: up{job="something-else"}
        values: 1x40
    alert_rule_test:
      - {eval_time: 4m45s, alertname: HoldfastNotScraped, exp_alerts: []}
      - eval_time: 5m15s
        alertname: HoldfastNotScraped
        exp_alerts:
          - exp_labels: {severity: critical, job: holdfast}
            exp_annotations:
              summary: Prometheus scrapes no Holdfast node
              runbook: docs/operate/alerts.md#holdfastnotscraped

  # n1 is the leader until it fails in the second minute; n2 takes over within two samples.
  - name: only an election without a winner raises an alert
    interval: 15s
    input_series:
      - series: holdfast_raft_role{holdfast_cluster="quick", group="g", node="n1", role="leader"}
        values: 1x7 _x20
      - series: holdfast_raft_role{holdfast_cluster="quick", group="g", node="n2", role="leader"}
        values: 0x8 1x20
      - series: holdfast_raft_role{holdfast_cluster="stuck", group="g", node="n1", role="leader"}
        values: 1x7 0x20
      - series: holdfast_raft_role{holdfast_cluster="stuck", group="g", node="n2", role="leader"}
        values: 0x27
    alert_rule_test:
      - {eval_time: 2m15s, alertname: HoldfastNoLeader, exp_alerts: []}
      - eval_time: 3m
        alertname: HoldfastNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: stuck, group: g}
            exp_annotations:
              summary: Group g of stuck has no leader
              runbook: docs/operate/alerts.md#holdfastnoleader

  - name: each group has a leader of its own
    interval: 15s
    input_series:
      - series: holdfast_raft_role{holdfast_cluster="c", node="n1", role="leader", group="coordination"}
        values: 1x20
      - series: holdfast_raft_role{holdfast_cluster="c", node="n2", role="leader", group="data-0"}
        values: 0x20
    alert_rule_test:
      - {eval_time: 2m, alertname: HoldfastSeveralLeaders, exp_alerts: []}
      - eval_time: 2m
        alertname: HoldfastNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: c, group: data-0}
            exp_annotations:
              summary: Group data-0 of c has no leader
              runbook: docs/operate/alerts.md#holdfastnoleader

  - name: two nodes claim leadership for longer than an election takes
    interval: 15s
    input_series:
      - series: holdfast_raft_role{holdfast_cluster="c", group="g", node="n1", role="leader"}
        values: 1x20
      - series: holdfast_raft_role{holdfast_cluster="c", group="g", node="n2", role="leader"}
        values: 0 0 1x20
    alert_rule_test:
      - {eval_time: 1m15s, alertname: HoldfastSeveralLeaders, exp_alerts: []}
      - eval_time: 2m
        alertname: HoldfastSeveralLeaders
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, group: g}
            exp_annotations:
              summary: "2 nodes claim to lead group g of c"
              runbook: docs/operate/alerts.md#holdfastseveralleaders

  # Each node has its own counter, which a restart resets to zero.
  - name: a leader change every minute raises an alert, but a rolling restart does not
    interval: 15s
    input_series:
      - series: holdfast_raft_leader_changes_total{holdfast_cluster="rolled", group="g", node="n1"}
        values: 4x9 6x9 7x9 9x29
      - series: holdfast_raft_leader_changes_total{holdfast_cluster="rolled", group="g", node="n2"}
        values: 4x9 1x59
      - series: holdfast_raft_leader_changes_total{holdfast_cluster="flapping", group="g", node="n1"}
        values: 0x3 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 9x3 10x3 11x3 12x3 13x3 14x3 15x3
    alert_rule_test:
      - eval_time: 15m
        alertname: HoldfastLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: flapping, group: g}
            exp_annotations:
              summary: "15 leader changes within 15 minutes in group g of flapping"
              runbook: docs/operate/alerts.md#holdfastleaderchanges

  - name: a node that stays a candidate
    interval: 15s
    input_series:
      - series: holdfast_raft_role{holdfast_cluster="c", group="g", node="n3", role="candidate"}
        values: 0 0 1x20
      - series: holdfast_raft_role{holdfast_cluster="c", group="g", node="n3", role="follower"}
        values: 1 1 0x20
      - series: holdfast_raft_role{holdfast_cluster="c", group="g", node="n2", role="candidate"}
        values: 0 0 1x4 0x16
    alert_rule_test:
      - {eval_time: 2m15s, alertname: HoldfastNodeStandsAside, exp_alerts: []}
      - eval_time: 3m
        alertname: HoldfastNodeStandsAside
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, group: g, node: n3}
            exp_annotations:
              summary: Node n3 is neither leader nor follower in group g
              runbook: docs/operate/alerts.md#holdfastnodestandsaside

  - name: a node that does not catch up, and one that does
    interval: 15s
    input_series:
      - series: holdfast_raft_commit_lag{holdfast_cluster="c", group="g", node="n2"}
        values: 0 5000 2500 0x20
      - series: holdfast_raft_commit_lag{holdfast_cluster="c", group="g", node="n3"}
        values: 0 5000x20
    alert_rule_test:
      - eval_time: 2m
        alertname: HoldfastNodeLags
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, group: g, node: n3}
            exp_annotations:
              summary: Node n3 lags behind by 5k committed entries in group g
              runbook: docs/operate/alerts.md#holdfastnodelags

  - name: a node restarts repeatedly
    interval: 1m
    input_series:
      - series: process_start_time_seconds{job="holdfast", node="n1"}
        values: 100x5 400x20
      - series: process_start_time_seconds{job="holdfast", node="n2"}
        values: 100x5 400x5 700x5 1000x10
    alert_rule_test:
      - eval_time: 20m
        alertname: HoldfastNodeRestarts
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2}
            exp_annotations:
              summary: Node n2 restarted 3 times within 30 minutes
              runbook: docs/operate/alerts.md#holdfastnoderestarts

  - name: server errors raise an alert, but probe failures and a single error do not
    interval: 15s
    input_series:
      - series: >-
          http_server_requests_seconds_count{job="holdfast",
          holdfast_cluster="bad", uri="UNKNOWN", outcome="SERVER_ERROR"}
        values: 0+15x60
      - series: >-
          http_server_requests_seconds_count{job="holdfast",
          holdfast_cluster="bad", uri="/api/v1/locks/{name}", outcome="SUCCESS"}
        values: 0+135x60
      - series: >-
          http_server_requests_seconds_count{job="holdfast",
          holdfast_cluster="probed", uri="/readyz", outcome="SERVER_ERROR"}
        values: 0+15x60
      - series: >-
          http_server_requests_seconds_count{job="holdfast",
          holdfast_cluster="probed", uri="/api/v1/locks/{name}", outcome="SUCCESS"}
        values: 0+15x60
      - series: >-
          http_server_requests_seconds_count{job="holdfast",
          holdfast_cluster="quiet", uri="UNKNOWN", outcome="SERVER_ERROR"}
        values: 0x20 1x40
      - series: >-
          http_server_requests_seconds_count{job="another",
          holdfast_cluster="other", uri="/", outcome="SERVER_ERROR"}
        values: 0+15x60
    alert_rule_test:
      - eval_time: 8m
        alertname: HoldfastServerErrors
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: bad}
            exp_annotations:
              summary: "10% of the requests to bad fail with a server error"
              runbook: docs/operate/alerts.md#holdfastservererrors

  - name: slow commits raise an alert, but lock waits do not
    interval: 15s
    input_series:
      - series: >-
          http_server_requests_seconds_bucket{job="holdfast",
          holdfast_cluster="slow", uri="/api/v1/locks/{name}/release", le="1"}
        values: 0+0x60
      - series: >-
          http_server_requests_seconds_bucket{job="holdfast",
          holdfast_cluster="slow", uri="/api/v1/locks/{name}/release", le="2"}
        values: 0+15x60
      - series: >-
          http_server_requests_seconds_bucket{job="holdfast",
          holdfast_cluster="slow", uri="/api/v1/locks/{name}/release", le="+Inf"}
        values: 0+15x60
      - series: >-
          http_server_requests_seconds_bucket{job="holdfast",
          holdfast_cluster="waits", uri="/api/v1/locks/{name}/acquire", le="1"}
        values: 0+0x60
      - series: >-
          http_server_requests_seconds_bucket{job="holdfast",
          holdfast_cluster="waits", uri="/api/v1/locks/{name}/acquire", le="+Inf"}
        values: 0+15x60
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastSlowCommits
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: slow}
            exp_annotations:
              summary: The 99th percentile of the commit time of slow is 1.99s
              runbook: docs/operate/alerts.md#holdfastslowcommits

  # All replicas report the same values, which must be counted once.
  - name: locks
    interval: 15s
    input_series:
      - series: holdfast_lock_waiters{holdfast_cluster="c", node="n1"}
        values: 700x60
      - series: holdfast_lock_waiters{holdfast_cluster="c", node="n2"}
        values: 700x60
      - series: holdfast_lock_waiters{holdfast_cluster="crowd", node="n1"}
        values: 1500x60
      - series: holdfast_lock_deadlocks_total{holdfast_cluster="c", node="n1"}
        values: 3x20 5x40
      - series: holdfast_lock_deadlocks_total{holdfast_cluster="crowd", node="n1"}
        values: 0x20 20x40
      - series: holdfast_lock_deadlock_search_truncated_total{holdfast_cluster="c", node="n1"}
        values: 0x60
      - series: holdfast_lock_deadlock_search_truncated_total{holdfast_cluster="crowd", node="n1"}
        values: 0x20 1x40
      - series: holdfast_sessions{holdfast_cluster="c", node="n1"}
        values: 100x20 80x40
      - series: holdfast_sessions{holdfast_cluster="crowd", node="n1"}
        values: 100x20 10x40
      - series: holdfast_sessions{holdfast_cluster="few", node="n1"}
        values: 4x20 0x40
    alert_rule_test:
      - {eval_time: 9m45s, alertname: HoldfastWaitersPileUp, exp_alerts: []}
      - eval_time: 10m15s
        alertname: HoldfastWaitersPileUp
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: crowd}
            exp_annotations:
              summary: 1.5k requests are waiting for locks in crowd
              runbook: docs/operate/alerts.md#holdfastwaiterspileup
      - eval_time: 6m
        alertname: HoldfastDeadlocks
        exp_alerts:
          - exp_labels: {severity: info, holdfast_cluster: crowd}
            exp_annotations:
              summary: 20 deadlocks were broken in crowd in 15 minutes
              runbook: docs/operate/alerts.md#holdfastdeadlocks
      - eval_time: 6m
        alertname: HoldfastDeadlockSearchTruncated
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: crowd}
            exp_annotations:
              summary: A deadlock search in crowd was aborted at its limit
              runbook: docs/operate/alerts.md#holdfastdeadlocksearchtruncated
      - eval_time: 6m
        alertname: HoldfastSessionsExpiring
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: crowd}
            exp_annotations:
              summary: More than half of the sessions of crowd ended within 5 minutes
              runbook: docs/operate/alerts.md#holdfastsessionsexpiring
      - {eval_time: 12m, alertname: HoldfastSessionsExpiring, exp_alerts: []}

  # Each node reports the cache partitions that it leads; the alert uses the oldest pending write.
  - name: caches
    interval: 15s
    input_series:
      - series: holdfast_cache_oldest_dirty_seconds{holdfast_cluster="c", node="n1", cache="users"}
        values: 12x40
      - series: holdfast_cache_oldest_dirty_seconds{holdfast_cluster="c", node="n1", cache="orders"}
        values: 0x40
      - series: holdfast_cache_oldest_dirty_seconds{holdfast_cluster="c", node="n2", cache="orders"}
        values: 0+15x28 0x12
    alert_rule_test:
      - {eval_time: 5m, alertname: HoldfastCacheNotWrittenBack, exp_alerts: []}
      - eval_time: 6m
        alertname: HoldfastCacheNotWrittenBack
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, cache: orders}
            exp_annotations:
              summary: Changes of cache orders of c have waited 6m 0s for their write to Redis
              runbook: docs/operate/alerts.md#holdfastcachenotwrittenback
      - {eval_time: 8m, alertname: HoldfastCacheNotWrittenBack, exp_alerts: []}

  - name: resources
    interval: 15s
    input_series:
      - series: disk_free_bytes{job="holdfast", node="n1", path="/data"}
        values: 20x40
      - series: disk_total_bytes{job="holdfast", node="n1", path="/data"}
        values: 100x40
      - series: disk_free_bytes{job="holdfast", node="n2", path="/data"}
        values: 10x40
      - series: disk_total_bytes{job="holdfast", node="n2", path="/data"}
        values: 100x40
      - series: disk_free_bytes{job="holdfast", node="n3", path="/data"}
        values: 20x10 4x30
      - series: disk_total_bytes{job="holdfast", node="n3", path="/data"}
        values: 100x40
      - series: jvm_memory_used_after_last_gc_bytes{job="holdfast", node="n1", area="heap", id="Tenured Gen"}
        values: 50x40
      - series: jvm_memory_max_bytes{job="holdfast", node="n1", area="heap", id="Tenured Gen"}
        values: 100x40
      - series: jvm_memory_used_after_last_gc_bytes{job="holdfast", node="n1", area="heap", id="Survivor Space"}
        values: 100x40
      - series: jvm_memory_max_bytes{job="holdfast", node="n1", area="heap", id="Survivor Space"}
        values: 100x40
      - series: jvm_memory_used_after_last_gc_bytes{job="holdfast", node="n2", area="heap", id="G1 Old Gen"}
        values: 90x40
      - series: jvm_memory_max_bytes{job="holdfast", node="n2", area="heap", id="G1 Old Gen"}
        values: 100x40
      - series: jvm_gc_overhead{job="holdfast", node="n1"}
        values: 0.01x40
      - series: jvm_gc_overhead{job="holdfast", node="n2"}
        values: 0.3x40
      - series: process_files_open_files{job="holdfast", node="n1"}
        values: 100x40
      - series: process_files_max_files{job="holdfast", node="n1"}
        values: 1000x40
      - series: process_files_open_files{job="holdfast", node="n2"}
        values: 900x40
      - series: process_files_max_files{job="holdfast", node="n2"}
        values: 1000x40
      - series: logback_events_total{job="holdfast", node="n1", level="error"}
        values: 0x40
      - series: logback_events_total{job="holdfast", node="n1", level="warn"}
        values: 0+1x40
      - series: logback_events_total{job="holdfast", node="n2", level="error"}
        values: 0x10 1x30
    alert_rule_test:
      - eval_time: 5m15s
        alertname: HoldfastDiskLow
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2, path: /data}
            exp_annotations:
              summary: Node n2 has 10% free disk space
              runbook: docs/operate/alerts.md#holdfastdisklow
      - eval_time: 4m
        alertname: HoldfastDiskAlmostFull
        exp_alerts:
          - exp_labels: {severity: critical, job: holdfast, node: n3, path: /data}
            exp_annotations:
              summary: Node n3 has 4% free disk space
              runbook: docs/operate/alerts.md#holdfastdiskalmostfull
      - eval_time: 5m15s
        alertname: HoldfastMemoryLow
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2, area: heap, id: G1 Old Gen}
            exp_annotations:
              summary: The heap of node n2 is 90% full after a collection
              runbook: docs/operate/alerts.md#holdfastmemorylow
      - eval_time: 5m15s
        alertname: HoldfastGarbageCollection
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2}
            exp_annotations:
              summary: Node n2 spends 30% of its time collecting garbage
              runbook: docs/operate/alerts.md#holdfastgarbagecollection
      - eval_time: 5m15s
        alertname: HoldfastFilesLow
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2}
            exp_annotations:
              summary: Node n2 uses 90% of its file descriptors
              runbook: docs/operate/alerts.md#holdfastfileslow
      - eval_time: 5m
        alertname: HoldfastErrorsLogged
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n2, level: error}
            exp_annotations:
              summary: Node n2 has logged an error
              runbook: docs/operate/alerts.md#holdfasterrorslogged

  - name: replicas differ, and nodes are rebuilt
    interval: 15s
    input_series:
      - series: holdfast_replica_verdict{node="n1", group="data-0", verdict="diverged"}
        values: 0x3 1x3 0x20
      - series: holdfast_quarantines{node="n1", cause="diverged"}
        values: 0x7 1x20
      - series: holdfast_replica_verdict{node="n2", group="data-1", verdict="disputed"}
        values: 1x20
      - series: holdfast_quarantines{node="n3", cause="conflicting"}
        values: 0x7 1x20
    alert_rule_test:
      - {eval_time: 30s, alertname: HoldfastReplicaDiverged, exp_alerts: []}
      - {eval_time: 30s, alertname: HoldfastReplicasDisputed, exp_alerts: []}
      - {eval_time: 30s, alertname: HoldfastCommittedEntryConflict, exp_alerts: []}
      - {eval_time: 30s, alertname: HoldfastDataQuarantined, exp_alerts: []}
      - eval_time: 1m15s
        alertname: HoldfastReplicaDiverged
        exp_alerts:
          - exp_labels: {severity: critical, node: n1, group: data-0, verdict: diverged}
            exp_annotations:
              summary: The replica of data-0 on node n1 differs from a majority
              runbook: docs/operate/alerts.md#holdfastreplicadiverged
      - eval_time: 2m
        alertname: HoldfastReplicasDisputed
        exp_alerts:
          - exp_labels: {severity: critical, node: n2, group: data-1, verdict: disputed}
            exp_annotations:
              summary: The replicas of data-1 differ, and node n2 finds no majority
              runbook: docs/operate/alerts.md#holdfastreplicasdisputed
      - eval_time: 3m
        alertname: HoldfastCommittedEntryConflict
        exp_alerts:
          - exp_labels: {severity: critical, node: n3, cause: conflicting}
            exp_annotations:
              summary: Node n3 had committed entries that the cluster has lost
              runbook: docs/operate/alerts.md#holdfastcommittedentryconflict
      - eval_time: 3m
        alertname: HoldfastDataQuarantined
        exp_alerts:
          - exp_labels: {severity: warning, node: n1, cause: diverged}
            exp_annotations:
              summary: Node n1 was rebuilt because a replica had diverged
              runbook: docs/operate/alerts.md#holdfastdataquarantined

  - name: a backlog ages across a leader change, and is consumed
    interval: 1m
    input_series:
      - series: holdfast_queue_oldest_ready_seconds{holdfast_cluster="c", node="n1", queue="jobs"}
        values: 0+60x18 stale
      - series: holdfast_queue_oldest_ready_seconds{holdfast_cluster="c", node="n2", queue="jobs"}
        values: _x19 1140+60x6 0x10
      - series: holdfast_queue_oldest_ready_seconds{holdfast_cluster="c", node="n1", queue="busy"}
        values: 30x35
    alert_rule_test:
      - {eval_time: 20m, alertname: HoldfastQueueBacklogOld, exp_alerts: []}
      - eval_time: 22m
        alertname: HoldfastQueueBacklogOld
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: A message in queue jobs of c has waited 22m 0s for a consumer
              runbook: docs/operate/alerts.md#holdfastqueuebacklogold
      - {eval_time: 29m, alertname: HoldfastQueueBacklogOld, exp_alerts: []}

  - name: dead letters appear and are redriven
    interval: 1m
    input_series:
      - series: holdfast_queue_messages{holdfast_cluster="c", node="n1", queue="jobs", state="dead"}
        values: 0x4 3x9 0x10
      - series: holdfast_queue_messages{holdfast_cluster="c", node="n1", queue="jobs", state="ready"}
        values: 50x25
    alert_rule_test:
      - {eval_time: 9m, alertname: HoldfastDeadLetters, exp_alerts: []}
      - eval_time: 11m
        alertname: HoldfastDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: Queue jobs of c has dead letters
              runbook: docs/operate/alerts.md#holdfastdeadletters
      - {eval_time: 18m, alertname: HoldfastDeadLetters, exp_alerts: []}

  - name: a message group stays stuck although it is briefly receivable for a retry
    interval: 15s
    input_series:
      - series: holdfast_queue_oldest_blocked_seconds{holdfast_cluster="c", node="n1", queue="jobs"}
        values: 0+15x75 0 1155+15x23 0x40
    alert_rule_test:
      - {eval_time: 20m, alertname: HoldfastMessageGroupStuck, exp_alerts: []}
      - eval_time: 23m
        alertname: HoldfastMessageGroupStuck
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: A message in queue jobs of c has waited 23m 0s in a blocked or throttled group
              runbook: docs/operate/alerts.md#holdfastmessagegroupstuck
      - {eval_time: 29m, alertname: HoldfastMessageGroupStuck, exp_alerts: []}

  - name: a queue fills up and is drained
    interval: 1m
    input_series:
      - series: holdfast_queue_used_ratio{holdfast_cluster="c", node="n1", queue="jobs"}
        values: 0.5x4 0.9x4 1x4 0x5
    alert_rule_test:
      - {eval_time: 6m, alertname: HoldfastQueueAlmostFull, exp_alerts: []}
      - eval_time: 8m
        alertname: HoldfastQueueAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: Queue jobs of c is 90% full
              runbook: docs/operate/alerts.md#holdfastqueuealmostfull
      - {eval_time: 8m, alertname: HoldfastQueueFull, exp_alerts: []}
      - {eval_time: 11m, alertname: HoldfastQueueAlmostFull, exp_alerts: []}
      - eval_time: 11m
        alertname: HoldfastQueueFull
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: Queue jobs of c is full
              runbook: docs/operate/alerts.md#holdfastqueuefull
      - {eval_time: 18m, alertname: HoldfastQueueFull, exp_alerts: []}

  - name: new skips count, also in a new series, but old ones and a leader change do not
    interval: 1m
    input_series:
      - series: holdfast_queues{holdfast_cluster="c", node="n1"}
        values: 3x40
      - series: holdfast_queue_operations{holdfast_cluster="c", node="n1", queue="jobs", kind="skipped"}
        values: 5x12 stale
      - series: holdfast_queue_operations{holdfast_cluster="c", node="n2", queue="jobs", kind="skipped"}
        values: _x12 5x7 9x20
      - series: holdfast_queue_operations{holdfast_cluster="c", node="n1", queue="mail", kind="skipped"}
        values: _x20 2x20
      - series: holdfast_queue_operations{holdfast_cluster="c", node="n1", queue="(temporary)", kind="skipped"}
        values: 0+1x40
    alert_rule_test:
      - {eval_time: 5m, alertname: HoldfastPublicationsSkipped, exp_alerts: []}
      - {eval_time: 15m, alertname: HoldfastPublicationsSkipped, exp_alerts: []}
      - eval_time: 21m
        alertname: HoldfastPublicationsSkipped
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: Queue jobs of c has missed publications
              runbook: docs/operate/alerts.md#holdfastpublicationsskipped
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: mail}
            exp_annotations:
              summary: Queue mail of c has missed publications
              runbook: docs/operate/alerts.md#holdfastpublicationsskipped
      - {eval_time: 32m, alertname: HoldfastPublicationsSkipped, exp_alerts: []}

  - name: the first unmatched publication counts, and so does a later one
    interval: 1m
    input_series:
      - series: holdfast_queues{holdfast_cluster="c", node="n1"}
        values: 3x40
      - series: holdfast_topic_unmatched_total{holdfast_cluster="c", node="n1", topic="orders"}
        values: _x15 1x14 2x10
    alert_rule_test:
      - eval_time: 16m
        alertname: HoldfastPublicationsUnmatched
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, topic: orders}
            exp_annotations:
              summary: Publications to topic orders of c have matched no subscription
              runbook: docs/operate/alerts.md#holdfastpublicationsunmatched
      - {eval_time: 28m, alertname: HoldfastPublicationsUnmatched, exp_alerts: []}
      - eval_time: 31m
        alertname: HoldfastPublicationsUnmatched
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, topic: orders}
            exp_annotations:
              summary: Publications to topic orders of c have matched no subscription
              runbook: docs/operate/alerts.md#holdfastpublicationsunmatched

  - name: a schedule is late, then skips, and recovers
    interval: 1m
    input_series:
      - series: holdfast_schedule_lateness_seconds{holdfast_cluster="c", node="n1", queue="jobs"}
        values: 0+60x10 0x25
      - series: holdfast_schedules_skipping{holdfast_cluster="c", node="n1", queue="jobs"}
        values: 0x10 1x19 0x5
    alert_rule_test:
      - {eval_time: 6m, alertname: HoldfastScheduleLate, exp_alerts: []}
      - eval_time: 8m
        alertname: HoldfastScheduleLate
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: A schedule of queue jobs of c is 8m 0s late
              runbook: docs/operate/alerts.md#holdfastschedulelate
      - {eval_time: 14m, alertname: HoldfastScheduleLate, exp_alerts: []}
      - {eval_time: 25m, alertname: HoldfastScheduleSkipping, exp_alerts: []}
      - eval_time: 27m
        alertname: HoldfastScheduleSkipping
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, queue: jobs}
            exp_annotations:
              summary: A schedule of queue jobs of c has skipped several occurrences in a row
              runbook: docs/operate/alerts.md#holdfastscheduleskipping
      - {eval_time: 34m, alertname: HoldfastScheduleSkipping, exp_alerts: []}

  - name: a certificate nears its end, expires and is renewed
    interval: 1m
    input_series:
      - series: ssl_chain_expiry_seconds{holdfast_cluster="c", job="holdfast", node="n1", bundle="node", source="keystore"}
        values: 1000000x9 120-60x9 7000000x5
      - series: ssl_chain_expiry_seconds{holdfast_cluster="c", job="other", node="n9", bundle="web", source="keystore"}
        values: 0x25
    alert_rule_test:
      - eval_time: 6m
        alertname: HoldfastCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, node: n1, bundle: node, source: keystore}
            exp_annotations:
              summary: A certificate in the keystore of bundle node on node n1 has less than 14 days left
              runbook: docs/operate/alerts.md#holdfastcertificateexpiring
      - {eval_time: 6m, alertname: HoldfastCertificateAlmostExpired, exp_alerts: []}
      - eval_time: 16m
        alertname: HoldfastCertificateAlmostExpired
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: c, node: n1, bundle: node, source: keystore}
            exp_annotations:
              summary: A certificate in the keystore of bundle node on node n1 has less than 2 days left
              runbook: docs/operate/alerts.md#holdfastcertificatealmostexpired
      - {eval_time: 21m, alertname: HoldfastCertificateExpiring, exp_alerts: []}

  - name: nodes without a vote do not count towards the majority
    interval: 1m
    input_series:
      - series: up{holdfast_cluster="c", job="holdfast", instance="n1"}
        values: 1x14 0x5
      - series: up{holdfast_cluster="c", job="holdfast", instance="n2"}
        values: 1 0x12 1x6
      - series: up{holdfast_cluster="c", job="holdfast", instance="n3"}
        values: 1 0x12 1x6
      - series: holdfast_raft_role{holdfast_cluster="c", instance="n1", group="coordination", role="absent"}
        values: 0x14 stale
      - series: holdfast_raft_role{holdfast_cluster="c", instance="n2", group="coordination", role="absent"}
        values: 1 stale _x12 1x6
      - series: holdfast_raft_role{holdfast_cluster="c", instance="n3", group="coordination", role="absent"}
        values: 1 stale _x12 1x6
    alert_rule_test:
      - {eval_time: 10m, alertname: HoldfastMajorityLost, exp_alerts: []}
      - eval_time: 17m
        alertname: HoldfastMajorityLost
        exp_alerts:
          - exp_labels: {severity: critical, holdfast_cluster: c}
            exp_annotations:
              summary: "c has no majority; nodes up: 0"
              runbook: docs/operate/alerts.md#holdfastmajoritylost

  - name: limits, the audit trail, keys and the mirror run out
    interval: 1m
    input_series:
      - series: holdfast_limit_ratio{job="holdfast", holdfast_cluster="c", node="n1", limit="state-memory"}
        values: 0.8x70
      - series: holdfast_limit_ratio{job="holdfast", holdfast_cluster="c", node="n1", limit="locks"}
        values: 0.79x70
      - series: holdfast_audit_retention_seconds{job="holdfast", node="n1"}
        values: 3000x70
      - series: holdfast_audit_retention_seconds{job="holdfast", node="n2"}
        values: 90000x70
      - series: holdfast_keys_expiring{job="holdfast", holdfast_cluster="c", node="n1"}
        values: 1x70
      - series: holdfast_mirror_keeping{job="holdfast", node="n1"}
        values: 0x70
    alert_rule_test:
      - eval_time: 16m
        alertname: HoldfastMirrorStopped
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n1}
            exp_annotations:
              summary: Node n1 does not mirror queues to Redis
              runbook: docs/operate/alerts.md#holdfastmirrorstopped
      - eval_time: 3m
        alertname: HoldfastLimitNear
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, limit: state-memory}
            exp_annotations:
              summary: The limit state-memory is 80% used
              runbook: docs/operate/alerts.md#holdfastlimitnear
      - eval_time: 16m
        alertname: HoldfastAuditTrailShort
        exp_alerts:
          - exp_labels: {severity: warning, job: holdfast, node: n1}
            exp_annotations:
              summary: The audit trail of node n1 covers less than a day
              runbook: docs/operate/alerts.md#holdfastaudittrailshort
      - eval_time: 61m
        alertname: HoldfastKeyExpiring
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c}
            exp_annotations:
              summary: API keys of c expire soon and have no successor
              runbook: docs/operate/alerts.md#holdfastkeyexpiring

  - name: findings without an alert of their own raise one alert for each code
    interval: 15s
    input_series:
      - series: holdfast_findings{job="holdfast", holdfast_cluster="c", node="n1", code="link-blocked", severity="warning"}
        values: 1x30 0x10
      - series: holdfast_findings{job="holdfast", holdfast_cluster="c", node="n2", code="link-blocked", severity="warning"}
        values: 1x30 0x10
      - series: holdfast_findings{job="holdfast", holdfast_cluster="c", node="n1", code="memory-full", severity="critical"}
        values: 1x30 0x10
      - series: holdfast_findings{job="holdfast", holdfast_cluster="c", node="n1", code="dead-letters", severity="warning"}
        values: 3x40
      - series: holdfast_findings{job="holdfast", holdfast_cluster="c", node="n1", code="queue-paused", severity="note"}
        values: 1x40
    alert_rule_test:
      - eval_time: 4m
        alertname: HoldfastFinding
        exp_alerts: []
      - eval_time: 6m
        alertname: HoldfastFinding
        exp_alerts:
          - exp_labels: {severity: warning, holdfast_cluster: c, code: link-blocked}
            exp_annotations:
              summary: c has the finding link-blocked; run holdfast doctor
              runbook: docs/operate/alerts.md#holdfastfinding
          - exp_labels: {severity: critical, holdfast_cluster: c, code: memory-full}
            exp_annotations:
              summary: c has the finding memory-full; run holdfast doctor
              runbook: docs/operate/alerts.md#holdfastfinding
      - eval_time: 9m
        alertname: HoldfastFinding
        exp_alerts: []
