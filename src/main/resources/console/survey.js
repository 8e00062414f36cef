// Finds the queues and limits that need attention. This runs in the background, because the first page must not wait for a majority.

import {QUEUE_RULES, QUEUES_NAMED_MAX} from './alerts.js';
import {get, path} from './api.js';
import {identified} from './identity.js';
import {hasRole, prefixes, redraw} from './state.js';

const INTERVAL_MILLIS = 10000;
const FLOOD_MESSAGES_MIN = 1000;

/** The readable queues with the highest values of a statistic. @param {string} statistic */
async function highest(statistic) {
  const pages = await Promise.all(prefixes('reader', 'queue').map(prefix => get('/queues', {prefix, stats: true, sort: `-${statistic}`, limit: QUEUES_NAMED_MAX + 1})));
  const queues = new Map(pages.flatMap(page => page.queues).map(one => [one.queue, one]));
  return {queues: [...queues.values()].sort((one, other) => other.stats[statistic] - one.stats[statistic]), missing: pages.flatMap(page => page.unavailableGroups)};
}

/** The message groups that have most of a large backlog. */
async function floods() {
  const backlogs = (await highest('ready')).queues.filter(({stats}) => stats.ready >= FLOOD_MESSAGES_MIN);
  const largest = [];
  for (const {queue, stats} of backlogs) {
    const {groups} = await get(path`/queues/${queue}/groups`, {sort: '-ready', limit: 1});
    largest.push({...groups[0], queue, total: stats.ready});
  }
  return largest.filter(({ready, total}) => ready > total / 2);
}

/** The requests are sequential, so that slow ones do not occupy all connections of the browser. @param {Findings} found */
async function checkQueues(found) {
  for (const statistic of Object.keys(QUEUE_RULES)) {
    const {queues, missing} = await highest(statistic);
    found.queues[statistic] = queues;
    if (missing.length > 0) {
      found.problem = `${missing[0]} is unavailable.`;
    }
  }
  found.floods = await floods();
}

/** A failure is reported with what has been found. @returns {Promise<Findings>} */
async function find() {
  /** @type {Findings} */
  const found = {queues: {}, floods: [], limits: []};
  const parts = await Promise.allSettled([
    checkQueues(found),
    hasRole('reader', 'cluster') && get('/cluster/capacity').then(({limits}) => { found.limits = limits; })]);
  found.problem ??= parts.find(part => part.status === 'rejected')?.reason.message;
  return found;
}

export class Survey {
  /** @type {Findings | undefined} undefined until the first run has ended */
  findings;
  #due = 0;

  /** Starts a run, unless one is in progress or has ended recently. */
  async update() {
    if (performance.now() >= this.#due) {
      this.#due = Infinity;
      await identified(); // the key's rules determine what may be read
      this.findings = await find();
      this.#due = performance.now() + INTERVAL_MILLIS;
      redraw();
    }
  }
}
