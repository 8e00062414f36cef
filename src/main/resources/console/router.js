// Maps the address to a page, and polls that page's data.

import {ApiError, call} from './api.js';
import {updateDiagnosis} from './diagnosis.js';
import {loadIdentity} from './identity.js';
import {app, hasRole, prefixes, redraw} from './state.js';

const POLL_MILLIS = 2000;
const POLL_MILLIS_MAX = 15000;
const OVERDUE_MILLIS = 5000;

/** The statuses by which the page's subject no longer exists, or must not be shown. */
const GONE = [401, 403, 404, 410];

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

/** Redraws, and moves the focus if the page is new or the focused element has been replaced. */
function show() {
  const before = document.activeElement;
  redraw();
  if (arrived || (before !== document.body && document.activeElement === document.body)) {
    const field = !arrived && before instanceof HTMLInputElement && document.getElementsByName(before.name)[0];
    (field || document.querySelector('h1'))?.focus();
    if (field instanceof HTMLInputElement && field.type === 'search') {
      field.setSelectionRange(field.value.length, field.value.length);
    }
    arrived = false;
  }
}

/** @param {any} failure */
function failed(failure) {
  if (!app.error && app.data !== undefined) {
    app.notice = '';
  }
  app.error = failure instanceof ApiError ? failure : new ApiError(-1, {detail: failure.message});
  if (GONE.includes(app.error.status)) {
    app.data = undefined;
  }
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
  app.overdueAt = begun + OVERDUE_MILLIS;
  /** @type {Read} */
  const read = (to, query, limit) => {
    app.overdueAt = Math.max(app.overdueAt, begun + (limit ?? 0)); // a long poll is expected to take its time
    return call('GET', to, {query, limit, signal: mine.signal});
  };
  try {
    await loadIdentity();
    mine.signal.throwIfAborted();
    const data = await shown.load(app.place, read);
    mine.signal.throwIfAborted();
    Object.assign(app, {data, readAt: performance.now(), error: null});
  } catch (failure) {
    if (mine.signal.aborted) {
      return;
    }
    failed(failure);
  }
  app.overdueAt = Infinity;
  show();
  if (app.live && !document.hidden) {
    // A page that is expensive to load, such as a long sorted list, is polled less often.
    const pause = Math.min(POLL_MILLIS_MAX, Math.max(POLL_MILLIS, 3 * (performance.now() - begun)));
    next = setTimeout(poll, app.error ? POLL_MILLIS : (shown.pause ?? pause));
  }
}

/**
 * A page that only reports why the address cannot be shown.
 * @param {string} title
 * @param {string} detail
 * @returns {Page}
 */
const failure = (title, detail) => ({
  title: () => title,
  load: () => Promise.reject(new Error(detail)),
  view: () => null,
});

const UNKNOWN = failure('Page not found', 'The console has no page at this address. Choose one from the menu.');
const UNAVAILABLE = failure('Page not loaded', 'This node did not serve the page. Reload it, or use another node.');

/** @param {Place} there @returns {Promise<Page>} */
async function find({page, names}) {
  if (!Object.hasOwn(NAVIGATION, page)) {
    return UNKNOWN;
  }
  try {
    // A module exports its pages by the depth of their path.
    return (await import(`./pages/${MODULES[page] ?? page}.js`))[page][names.length] ?? UNKNOWN;
  } catch (error) {
    reportError(error);
    return UNAVAILABLE;
  }
}

export async function route() {
  const mine = ++opened;
  const there = place();
  const found = await find(there);
  if (mine !== opened) {
    return; // the user navigated away
  }
  if (found !== app.page || JSON.stringify(there.names) !== JSON.stringify(app.place.names)) {
    arrived = app.page !== null;
    const question = app.acting ? app.question : null;
    Object.assign(app, {page: found, data: undefined, error: null, notice: '', question});
  }
  app.place = there;
  redraw();
  poll();
}

export const stopPolling = () => reading?.abort();
