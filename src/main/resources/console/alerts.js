// The alerts of docs/operate/alerts.md that a single node can evaluate.

import {counted, duration} from './text.js';

/**
 * Alert name, metric (or ratio of two), threshold, and for a counter the window in minutes.
 * @type {[string, string, number, number?][]}
 */
const RULES = [
  ['LeaderChanges', 'holdfast_raft_leader_changes_total', 6, 15],
  ['WaitersPileUp', 'holdfast_lock_waiters', 1000],
  ['Deadlocks', 'holdfast_lock_deadlocks_total', 5, 15],
  ['DeadlockSearchTruncated', 'holdfast_lock_deadlock_search_truncated_total', 0, 15],
  ['MessageGroupStuck', 'holdfast_queue_oldest_blocked_seconds', 900],
  ['CacheNotWrittenBack', 'holdfast_cache_oldest_dirty_seconds', 300],
  ['LimitNear', 'holdfast_limit_ratio', 0.8],
  ['MemoryLow', 'jvm_memory_usage_after_gc', 0.85],
  ['GarbageCollection', 'jvm_gc_overhead', 0.2],
  ['FilesLow', 'process_files_open_files/process_files_max_files', 0.8],
  ['ErrorsLogged', 'logback_events_total{level="error"}', 0, 10],
];

const VERDICT_ALERTS = {DIVERGED: 'ReplicaDiverged', DISPUTED: 'ReplicasDisputed', CONFLICTING: 'CommittedEntryConflict'};

/** The names of these metrics, as the server filters them. */
export const watched = RULES.map(rule => rule[1].replace('/', ',').replace(/(_total)?(\{.*)?$/, ''));

/**
 * The increase of each series of a metric since `before`, or else its current value.
 * @param {Sample} now
 * @param {Sample | undefined} before
 * @param {string} name
 */
const increase = (now, before, name) => Object.keys(now.metrics).filter(one => one.startsWith(name))
  .map(one => Math.max(0, now.metrics[one] - (before?.metrics[one] ?? 0)));

/** Each alert with its text, and whether it is critical. @param {any} cluster @param {Sample[]} samples of this node @param {SampleValues} totals */
export function alerts({node: here, nodes, groups, quarantined = []}, samples, totals) {
  const voters = nodes.filter(({standing}) => standing === 'VOTER');
  const down = voters.filter(({state}) => state === 'FAILED');
  const found = groups.filter(({leader}) => voters[0] && !leader).map(({group}) => ['NoLeader', `${group} has no leader`, true]);
  if (voters[0] && down.length >= voters.length / 2) {
    found.unshift(['MajorityLost', `${down.length} of ${voters.length} voters are down`, true]);
  }
  found.push(...nodes.filter(({state, standing}) => state === 'FAILED' && standing !== 'REMOVED').map(({node}) => ['NodeDown', `${node} is not responding`]));
  for (const {group, replicas = []} of groups) {
    found.push(...replicas.filter(({verdict}) => verdict in VERDICT_ALERTS)
      .map(({node, verdict}) => [VERDICT_ALERTS[verdict], `${group} on ${node} is ${verdict.toLowerCase()}`, true]));
  }
  found.push(...quarantined.map(({node, directory}) => ['DataQuarantined', `${node} was rebuilt; its old data is in ${directory}`]));
  for (const {node, figures} of nodes) {
    const free = (figures?.diskFreeBytes ?? NaN) / figures?.diskTotalBytes;
    if (free < 0.15) {
      found.push([free < 0.05 ? 'DiskAlmostFull' : 'DiskLow', `${node} has ${(100 * free).toFixed()} % free disk space`, free < 0.05]);
    }
    if (figures?.groups.some(({lag}) => lag > 1000)) {
      found.push(['NodeLags', `${node} has more than 1,000 unapplied entries`]);
    }
  }
  if (totals('oldestReadyMillis') > 900000) {
    found.push(['QueueBacklogOld', `a message has waited ${duration(totals('oldestReadyMillis'))} for a consumer`]);
  }
  if (totals('messagesDead') > 0) {
    found.push(['DeadLetters', counted(totals('messagesDead'), 'dead letter')]);
  }
  const now = samples[samples.length - 1];
  for (const [alert, metric, limit, minutes = NaN] of now ? RULES : []) {
    const before = samples.find(({at}) => at >= now.at - minutes * 60000);
    const [value, whole = 1] = metric.split('/').map(name => Math.max(...increase(now, before, name)));
    if (value / whole > limit) {
      found.push([alert, `${here}: ${+(value / whole).toFixed(2)}${minutes > 0 ? ` within ${minutes} min` : ''}, more than ${limit}`]);
    }
  }
  return found;
}
