// The history that the nodes keep, and the charts that are drawn from it.

import {bytes, latency} from './text.js';

/**
 * The last response, which is reused until the next sample is due.
 * @type {{of: string, due: number, history: SampleHistory} | undefined}
 */
let cached;

/**
 * @param {string} of
 * @param {Read} read
 * @returns {Promise<SampleHistory | undefined>} undefined if it is unavailable; the rest of a page does not need it
 */
export async function readHistory(of, read) {
  if (cached?.of !== of || performance.now() >= cached.due) {
    try {
      const history = await read(of, {}, 5000);
      cached = {
        of,
        history,
        due: performance.now() + (history.atMillis.at(-1) ?? 0) + history.intervalMillis - history.nowMillis,
      };
    } catch {
      return undefined;
    }
  }
  return cached.history;
}

/** Samples that are further apart have a gap between them. @param {SampleHistory} history */
export const gapMillis = history => 2 * history.intervalMillis + 4000;

/**
 * The values of one sample by series; NaN if unknown.
 * @param {SampleHistory} history
 * @param {number} index
 * @returns {SampleValues}
 */
export const sampleAt = (history, index) => name =>
  history.series[name]?.[index] >= 0 ? history.series[name][index] : NaN;

/** The newest sample; its values are unknown if sampling has stopped. @param {SampleHistory} history */
export const latestSample = history =>
  sampleAt(
    history,
    history.atMillis.findLastIndex(at => history.nowMillis - at <= gapMillis(history)),
  );

/** @param {(value: number) => string} format @param {number} value */
export const orDash = (format, value) => (Number.isFinite(value) ? format(value) : '–');

/** @param {SampleValues} sample */
export const hitShare = sample =>
  sample('cacheHitsPerSecond') / (sample('cacheHitsPerSecond') + sample('cacheMissesPerSecond'));

/** @satisfies {Record<string, ChartDefinition>} */
export const CHARTS = {
  requests: {title: 'Requests per second', lines: {all: 'requestsPerSecond', 'server errors': 'serverErrorsPerSecond'}},
  locks: {title: 'Locks', lines: {held: 'lockHolds', waiting: 'lockWaiters'}},
  grantTime: {
    title: 'Time to acquire a lock',
    format: latency,
    lines: {mean: sample => sample('lockGrantMillisPerSecond') / sample('lockGrantsPerSecond')},
  },
  backlog: {title: 'Messages', lines: {ready: 'messagesReady', dead: 'messagesDead', 'in flight': 'messagesInFlight'}},
  messageRates: {
    title: 'Messages per second',
    lines: {sent: 'messagesSentPerSecond', failed: 'messagesFailedPerSecond', acked: 'messagesAckedPerSecond'},
  },
  oldestMessage: {
    title: 'Oldest waiting message',
    format: latency,
    lines: {receivable: 'oldestReadyMillis', blocked: 'oldestBlockedMillis'},
  },
  cacheReads: {title: 'Cache reads per second', lines: {hits: 'cacheHitsPerSecond', misses: 'cacheMissesPerSecond'}},
  cacheWrites: {
    title: 'Changes per second',
    lines: {writes: 'cacheWritesPerSecond', evictions: 'cacheEvictionsPerSecond'},
  },
  cacheSize: {title: 'Size', format: bytes, lines: {used: 'cacheBytes'}},
};
