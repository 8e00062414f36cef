// The list of queues.

import {counted} from '../text.js';
import {Age, html, Link, Mark, muted} from '../parts/basics.js';
import {listing, withFullStats} from '../parts/listing.js';
import {marked} from '../parts/marks.js';
import {count, names, numeric, rate, size, text} from '../parts/table.js';
import {paused} from './controls.js';
import {messagePage} from './message.js';
import {queuePage} from './queue.js';
import {createButton} from './settings.js';

const RATE_MILLIS_MIN = 1000;
const RATE_MILLIS_MAX = 30000;

/**
 * The counters and rates of the previous read, by queue.
 * @type {Map<string, {at: number, counts: any, sent?: number, acked?: number}>}
 */
let previous = new Map();

/** Adds each queue's rates since the previous read. @param {any[]} rows */
function withRates(rows) {
  const at = performance.now();
  previous = new Map(
    rows.map(({queue, stats: {counts}}) => {
      const last = previous.get(queue);
      if (!last || at - last.at > RATE_MILLIS_MAX) {
        return [queue, {at, counts}];
      }
      const perSecond = field => (Math.max(0, counts[field] - last.counts[field]) * 1000) / (at - last.at);
      return [
        queue,
        at - last.at < RATE_MILLIS_MIN ? last : {at, counts, sent: perSecond('sent'), acked: perSecond('acked')},
      ];
    }),
  );
  return rows.map(row => ({...row, rates: previous.get(row.queue)}));
}

/** @param {{queue: string, stats: any}} row */
export function State({queue, stats}) {
  const warnings = [
    (stats.unavailable ?? stats.unavailableGroups).length > 0 && 'shards unavailable',
    stats.full && 'full',
    stats.fullGroups > 0 && counted(stats.fullGroups, 'full group'),
    stats.skippingSchedules > 0 && `${counted(stats.skippingSchedules, 'schedule')} skipping`,
  ].filter(Boolean);
  const facts = [
    ...warnings,
    paused(stats) && `${paused(stats)} paused`,
    stats.pausedGroups > 0 && counted(stats.pausedGroups, 'paused group'),
  ]
    .filter(Boolean)
    .join(', ');
  return marked(
    html`<${Mark} kind=${warnings.length > 0 ? 'warn' : facts ? 'off' : 'good'}>${facts || 'open'}<//>`,
    {kind: 'queue', name: queue},
    ['queue-full', 'message-group-full', 'schedule-skipping', 'queue-paused'],
  );
}

/** Is shown even if no queue on this page has an age, so that all queues can be sorted by it. */
const oldest = numeric(millis => (millis > 0 ? html`<${Age} of=${millis} />` : muted('–')));

const list = listing({
  kind: 'queue',
  diagnosed: true,
  query: {stats: true},
  sortKeys: {
    Queue: 'name',
    Topic: 'topic',
    Ready: 'ready',
    'In flight': 'inFlight',
    Delayed: 'delayed',
    Dead: 'dead',
    'Oldest receivable': 'oldestReadyMillis',
    'Oldest blocked': 'oldestBlockedMillis',
    Size: 'bytes',
    Used: 'usedPercent',
  },
  complete: async (rows, read) => withRates(await withFullStats('queue', rows, read)),
  toolbar: () => createButton('queue'),
  columns: [
    names('Queue', 'queues', 'queue'),
    text('Topic', one => one.topic && html`<${Link} to=${['topics', one.topic]} />`),
    text('State', State),
    text(
      'Schedules',
      one => one.stats.schedules > 0 && html`<${Link} to=${['schedules', one.queue]}>${one.stats.schedules}<//>`,
    ),
    count('Ready', one => one.stats.ready),
    count('In flight', one => one.stats.inFlight),
    count('Delayed', one => one.stats.delayed),
    count('Dead', one => one.stats.dead),
    oldest('Oldest receivable', one => one.stats.oldestReadyMillis),
    oldest('Oldest blocked', one => one.stats.oldestBlockedMillis),
    {...rate('Sent/s', one => one.rates.sent), has: () => true},
    {...rate('Acked/s', one => one.rates.acked), has: () => true},
    size('Size', one => one.stats.bytes),
    numeric(value => (value > 0 ? `${value} %` : muted('0 %')))('Used', one => one.stats.usedPercent),
  ],
});

export const queues = [list, queuePage, messagePage];
