// The serving node's metrics of the last 15 minutes, which the alerts need. Sampled while the console is visible.

import {watched} from './alerts.js';
import {call} from './api.js';
import {app, hasRole} from './state.js';

const POLL_MILLIS = 10000;
const KEPT_MILLIS = 15 * 60000;

/** @type {Sample[]} */
export const samples = [];

async function sample() {
  if (document.hidden || !app.live || app.error || !hasRole('reader', 'metrics')) {
    return;
  }
  try {
    const response = await call('GET', '/actuator/prometheus', {query: {includedNames: String(watched)}, raw: true});
    const lines = response.text.matchAll(/^(\w.*) (.+)$/gm);
    samples.push({at: Date.now(), metrics: Object.fromEntries(Array.from(lines, ([, series, value]) => [series, Number(value)]))});
  } catch {
    return; // the page itself reports an unreachable node
  }
  while (samples[0].at < Date.now() - KEPT_MILLIS) {
    samples.shift();
  }
}

export function watchMetrics() {
  setTimeout(sample, 1500);
  setInterval(sample, POLL_MILLIS);
}
