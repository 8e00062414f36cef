// The alerts of docs/operate/alerts.md that the console can evaluate.

import {counted, duration, number, percent, usage} from './text.js';

export const WARNING_PERCENT = 80;
export const QUEUES_NAMED_MAX = 5;
const WAIT_MILLIS_MAX = 900000;

/**
 * Alert name, metric (or ratio of two), threshold, what is said of the node, and for a counter the window in minutes.
 * @type {[string, string, number, (value: number) => string, number?][]}
 */
const RULES = [
  ['LeaderChanges', 'holdfast_raft_leader_changes_total', 6, value => `saw ${value} leader changes`, 15],
  ['WaitersPileUp', 'holdfast_lock_waiters', 1000, value => `reports ${number(value)} waiters for locks`],
  ['Deadlocks', 'holdfast_lock_deadlocks_total', 5, value => `saw ${value} deadlocks`, 15],
  ['DeadlockSearchTruncated', 'holdfast_lock_deadlock_search_truncated_total', 0, value => `aborted ${counted(value, 'deadlock search', 'deadlock searches')}`, 15],
  ['CacheNotWrittenBack', 'holdfast_cache_oldest_dirty_seconds', 300, value => `has not written a cache entry back for ${duration(1000 * value)}`],
  ['MemoryLow', 'jvm_memory_usage_after_gc', 0.85, value => `uses ${percent(value)} of its heap after garbage collection`],
  ['GarbageCollection', 'jvm_gc_overhead', 0.2, value => `spends ${percent(value)} of its time collecting garbage`],
  ['FilesLow', 'process_files_open_files/process_files_max_files', 0.8, value => `uses ${percent(value)} of its file descriptors`],
  ['ErrorsLogged', 'logback_events_total{level="error"}', 0, value => `logged ${counted(value, 'error')}`, 10],
];

/** The consequence of a queue that accepts no messages. @param {{topic?: string, whenFull?: string}} queue */
export const whileFull = ({topic, whenFull}) => !topic ? 'sends are rejected'
  : whenFull === 'skip' ? `it misses publications to ${topic}` : `matching publications to ${topic} are rejected`;

/**
 * By statistic: its column in the list of queues, and the alert for a queue, whose text follows the queue's name.
 * @type {Record<string, {column: string, query?: Query, check(value: number, queue: any): [string, string, boolean?] | false}>}
 */
export const QUEUE_RULES = {
  usedPercent: {column: 'Used', check: (used, queue) => queue.stats.full ? ['QueueFull', `is full, so ${whileFull(queue)}`, queue.whenFull !== 'skip']
    : used >= WARNING_PERCENT && ['QueueAlmostFull', `is ${used} % full`]},
  oldestReadyMillis: {column: 'Oldest receivable', check: age => age > WAIT_MILLIS_MAX && ['QueueBacklogOld', `has a message that has waited ${duration(age)} for delivery`]},
  oldestBlockedMillis: {column: 'Oldest blocked', check: age => age > WAIT_MILLIS_MAX && ['MessageGroupStuck', `has a message group that is ${duration(age)} behind`]},
  dead: {column: 'Dead', query: {state: 'dead'}, check: dead => dead > 0 && ['DeadLetters', `has ${counted(dead, 'dead letter')}`]},
};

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

/** @param {any} cluster @param {Sample[]} samples of this node @returns {Alert[]} */
export function nodeAlerts({node: here, nodes, groups, quarantined = []}, samples) {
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
  const now = samples[samples.length - 1];
  for (const [alert, metric, limit, describe, minutes = NaN] of now ? RULES : []) {
    const before = samples.find(({at}) => at >= now.at - minutes * 60000);
    const [value, whole = 1] = metric.split('/').map(name => Math.max(...increase(now, before, name)));
    if (value / whole > limit) {
      found.push([alert, `${here} ${describe(value / whole)}${minutes > 0 ? ` within ${minutes} min` : ''}`]);
    }
  }
  return found.map(([name, text, critical]) => ({name, text, critical}));
}

/** @param {Findings} findings @returns {Alert[]} */
export function resourceAlerts({queues, floods, limits}) {
  /** @type {Alert[]} */
  const found = Object.entries(QUEUE_RULES).flatMap(([statistic, {column, query, check}]) => {
    const raised = (queues[statistic] ?? []).flatMap(one => {
      const alert = check(one.stats[statistic], one);
      return alert ? [{name: alert[0], text: alert[1], critical: alert[2], kind: 'queue', resource: one.queue, query}] : [];
    });
    return raised.slice(0, QUEUES_NAMED_MAX).map((alert, index) => index === QUEUES_NAMED_MAX - 1 && raised[index + 1] ? {...alert, moreBy: column} : alert);
  });
  for (const {queue, group, ready} of floods) {
    found.push({kind: 'queue', resource: queue, text: `has ${counted(ready, 'ready message')} in the group ${group}, which is most of its backlog`});
  }
  const reported = found.some(({name}) => name?.endsWith('Full')) ? ['queue-messages', 'queue-bytes'] : [];
  for (const row of limits.filter(({warning, limit}) => warning && !reported.includes(limit))) {
    const [, kind, resource] = /^(queue|cache|topic) (.+)$/.exec(row.consumer) ?? [];
    const subject = kind ? `is the largest consumer of the limit ${row.limit}, which` : `The limit ${row.limit}`;
    const consumer = !kind && row.consumer ? `; largest consumer: ${row.consumer}` : '';
    found.push({name: 'LimitNear', kind, resource, text: `${subject} is ${row.percent} % used on ${row.node} (${usage(row)}${consumer}). It is reclaimed by ${row.reclaimedBy}`});
  }
  return found;
}
