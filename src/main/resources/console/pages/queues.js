// The list of queues.

import {html, Link, Mark} from '../parts/basics.js';
import {listing, withFullStats} from '../parts/listing.js';
import {age, count, names, rate, size, text} from '../parts/table.js';
import {paused, queuePage} from './queue.js';
import {createButton} from './settings.js';

const RATE_MILLIS_MIN = 1000;
const RATE_MILLIS_MAX = 30000;

/** The counters and rates of the previous read, by queue. @type {Map<string, {at: number, counts: any, sent?: number, acked?: number}>} */
let previous = new Map();

/** Adds each queue's rates since the previous read. @param {any[]} rows */
function withRates(rows) {
  const at = performance.now();
  previous = new Map(rows.map(({queue, stats: {counts}}) => {
    const last = previous.get(queue);
    if (!last || at - last.at > RATE_MILLIS_MAX) {
      return [queue, {at, counts}];
    }
    const perSecond = field => Math.max(0, counts[field] - last.counts[field]) * 1000 / (at - last.at);
    return [queue, at - last.at < RATE_MILLIS_MIN ? last : {at, counts, sent: perSecond('sent'), acked: perSecond('acked')}];
  }));
  return rows.map(row => ({...row, rates: previous.get(row.queue)}));
}

/** @param {{stats: any}} queue */
export function State({stats}) {
  const warning = (stats.unavailable ?? stats.unavailableGroups).length > 0 ? 'shards unavailable' : paused(stats) && `${paused(stats)} paused`;
  return html`<${Mark} kind=${warning ? 'warn' : 'good'}>${warning || 'open'}<//>`;
}

const list = listing({
  kind: 'queue',
  query: {stats: true},
  limitMax: 50,
  complete: async (rows, read) => withRates(await withFullStats('queue', rows, read)),
  toolbar: () => createButton('queue'),
  columns: [
    names('Queue', 'queues', 'queue'),
    text('Topic', one => one.topic && html`<${Link} to=${['topics', one.topic]} />`),
    text('State', State),
    count('Ready', one => one.stats.ready),
    count('In flight', one => one.stats.inFlight),
    count('Delayed', one => one.stats.delayed),
    count('Dead', one => one.stats.dead),
    age('Oldest receivable', one => one.stats.oldestReadyMillis || undefined),
    {...rate('Sent/s', one => one.rates.sent), has: () => true},
    {...rate('Acked/s', one => one.rates.acked), has: () => true},
    size('Size', one => one.stats.bytes),
  ],
});

export const queues = [list, queuePage];
