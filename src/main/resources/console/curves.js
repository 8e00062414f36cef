// Charts of the last 15 minutes, sampled in the browser every ten seconds while the page is visible.

import {call, get} from './api.js';
import {app, prefixes} from './state.js';
import {increase, watched} from './alerts.js';
import {html, Panel} from './parts.js';
import {number} from './text.js';

const POLL_MILLIS = 10000;
const KEPT_MILLIS = 15 * 60000;
const WIDTH = 300;
const HEIGHT = 56;

/** @type {Sample[]} */
export const samples = [];

async function metrics() {
  const includedNames = `holdfast_lock_acquire_seconds,holdfast_cache_write_wait_seconds,holdfast_cache_gets,${watched}`;
  const lines = (await call('GET', '/actuator/prometheus', {query: {includedNames}, raw: true})).text.matchAll(/^(?!\w*_bucket)(\w.*) (.+)$/gm);
  return Object.fromEntries(Array.from(lines, ([, series, value]) => [series, Number(value)]));
}

/** The ready messages of all queues that the key may see; null if that is not known. */
export async function ready() {
  const allowed = [...new Set(prefixes('reader', 'queue'))];
  let total = 0;
  try {
    for (const prefix of allowed.filter(one => !allowed.some(other => other !== one && one.startsWith(other)))) {
      let cursor;
      do {
        const page = await get('/queues', {prefix, stats: true, cursor});
        total += page.queues.reduce((sum, queue) => sum + queue.stats.ready, 0);
        cursor = page.cursor;
      } while (cursor);
    }
    return allowed.length > 0 ? total : null;
  } catch {
    return null;
  }
}

async function sample() {
  if (document.hidden || !app.live || app.error) {
    return;
  }
  try {
    const {measurements} = await get('/actuator/metrics/http.server.requests');
    samples.push({at: Date.now(), requests: measurements.find(one => one.statistic === 'COUNT').value, metrics: await metrics(), ready: await ready()});
  } catch {
    return; // a gap in the curves
  }
  while (samples[0].at < Date.now() - KEPT_MILLIS) {
    samples.shift();
  }
}

export function watch() {
  setTimeout(sample, 1500);
  setInterval(sample, POLL_MILLIS);
}

/** The growth of all metrics of a name that have this tag. @param {Sample} now @param {Sample} before @param {string} name */
const sum = (now, before, name, tag = '') => increase(now, before, name, tag).reduce((total, one) => total + one, 0);

/** The number of commits, or the seconds that they took. @param {Sample} now @param {Sample} before @param {'count' | 'sum'} figure */
const commits = (now, before, figure) =>
  sum(now, before, `holdfast_lock_acquire_seconds_${figure}`, 'granted') + sum(now, before, `holdfast_cache_write_wait_seconds_${figure}`, 'commit');

/** @type {Curve[]} */
const CURVES = [
  ['Requests', (now, before) => (now.requests - before.requests) * 1000 / (now.at - before.at), value => `${value < 10 ? value.toFixed(1) : number(Math.round(value))}/s`],
  ['Commit time', (now, before) => 1000 * commits(now, before, 'sum') / commits(now, before, 'count'), value => `${value.toFixed(value < 10 ? 1 : 0)} ms`],
  ['Messages ready', now => now.ready, number],
  ['Cache hits', (now, before) => 100 - 100 * sum(now, before, 'holdfast_cache_gets', '"miss') / sum(now, before, 'holdfast_cache_gets'), value => `${value.toFixed(value < 99.95 && value > 0 ? 1 : 0)} %`],
];

function Curve({of: [title, value, format]}) {
  const points = samples.slice(1).map((now, before) => ({at: now.at, value: value(now, samples[before])}))
    .filter(point => point.value !== null && point.value >= 0); // skips counter resets and NaN
  const values = points.map(point => Number(point.value));
  const top = Math.max(...values, 0) * 1.1 || 1;
  const line = points.map(({at, value: height}, index) => {
    const x = WIDTH - (Date.now() - at) / KEPT_MILLIS * WIDTH;
    const gap = index === 0 || at - points[index - 1].at > 3 * POLL_MILLIS;
    return `${gap ? 'M' : 'L'}${x.toFixed(1)} ${(HEIGHT - Number(height) / top * HEIGHT).toFixed(1)}`;
  }).join('');
  const most = values.length > 0 ? `max ${format(Math.max(...values))}` : 'no data yet';
  const latest = values.length > 0 ? format(values[values.length - 1]) : '–';
  return html`<figure>
    <figcaption>${title} <strong>${latest}</strong></figcaption>
    <svg viewBox=${`0 -2 ${WIDTH} ${HEIGHT + 4}`} preserveAspectRatio="none" role="img" aria-label=${`${title}: now ${latest}, ${most}`}>
      <path class="ground" d=${`M0 ${HEIGHT}H${WIDTH}`} /><path d=${line} /></svg>
    <small>${most}</small>
  </figure>`;
}

export const Curves = ({node}) => html`<${Panel} title=${`Last 15 minutes on ${node}`} get="/actuator/metrics/http.server.requests">
  <div class="curves">${CURVES.map(curve => html`<${Curve} of=${curve} key=${curve[0]} />`)}</div><//>`;
