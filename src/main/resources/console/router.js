// Maps the address to a page, and polls that page's data.

import {ApiError, call, key} from './api.js';
import {updateDiagnosis} from './diagnosis.js';
import {app, hasRole, prefixes, redraw} from './state.js';

const POLL_MILLIS = 2000;
const POLL_MILLIS_MAX = 15000;

/** @param {string} kind */
const readsSome = kind => () => prefixes('reader', kind).length > 0;

/** The pages, and whether the key may use them. @type {Record<string, () => boolean>} */
export const NAVIGATION = {
  cluster: () => true,
  load: () => hasRole('admin', 'cluster'),
  capacity: () => hasRole('reader', 'cluster'),
  locks: readsSome('lock'),
  waits: () => hasRole('reader', 'lock'),
  sessions: () => true,
  queues: readsSome('queue'),
  schedules: readsSome('queue'),
  topics: readsSome('topic'),
  caches: readsSome('cache'),
  semaphores: readsSome('semaphore'),
  elections: readsSome('election'),
  groups: readsSome('group'),
  events: readsSome('event'),
  keys: () => hasRole('admin', 'key'),
  help: () => true,
};

/** The modules that are not named like their pages. */
const MODULES = {semaphores: 'others', elections: 'others', groups: 'others', schedules: 'all-schedules'};

let opened = 0;
/** Whether the user has just come from another page. */
let arrived = false;
/** @type {AbortController | null} */
let reading = null;
let next = 0;

/** @returns {Place} */
function place() {
  const [path, query = ''] = location.hash.replace(/^#\/?/, '').split('?');
  const names = path.split('/').map(part => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  });
  return {
    page: names[0] || 'cluster',
    names: names.slice(1).filter(name => name),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

export async function poll() {
  clearTimeout(next);
  reading?.abort();
  const mine = (reading = new AbortController());
  const shown = app.page;
  if (!shown) {
    return;
  }
  if (shown.diagnosed) {
    updateDiagnosis();
  }
  const begun = performance.now();
  try {
    const data = await shown.load(app.place, (to, query, limit) =>
      call('GET', to, {query, limit, signal: mine.signal}),
    );
    if (mine.signal.aborted) {
      return;
    }
    app.data = data;
    app.readAt = performance.now();
    app.error = null;
    app.keyError = '';
  } catch (failure) {
    if (mine.signal.aborted) {
      return;
    }
    app.error =
      failure instanceof ApiError ? failure : new ApiError(-1, {detail: /** @type {Error} */ (failure).message});
    app.keyError = key.get() ? app.error.message : app.keyError;
  }
  const focused = document.activeElement !== document.body;
  redraw();
  if (arrived || (focused && document.activeElement === document.body)) {
    document.querySelector('h1')?.focus(); // the page is new, or focus is lost
    arrived = false;
  }
  if (app.live && !document.hidden) {
    // A page that is expensive to load, such as a long sorted list, is polled less often.
    const pause = Math.min(POLL_MILLIS_MAX, Math.max(POLL_MILLIS, 3 * (performance.now() - begun)));
    next = setTimeout(poll, app.error ? POLL_MILLIS : (shown.pause ?? pause));
  }
}

export async function route() {
  const mine = ++opened;
  const there = place();
  const name = Object.hasOwn(NAVIGATION, there.page) ? there.page : 'cluster';
  /** @type {Page[]} indexed by path depth */
  const pages = (await import(`./pages/${MODULES[name] ?? name}.js`))[name];
  const found = pages[there.names.length] ?? pages[0];
  if (mine !== opened) {
    return; // the user navigated away
  }
  if (found !== app.page || String(there.names) !== String(app.place.names)) {
    arrived = app.page !== null;
    Object.assign(app, {page: found, data: undefined, error: null, notice: '', question: null});
  }
  app.place = there;
  redraw();
  poll();
}

export const stopPolling = () => reading?.abort();
