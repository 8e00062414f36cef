// The application shell: routing, navigation, polling.

import {render} from './vendor/preact.mjs';
import {call, get, key, node, ApiError} from './api.js';
import {actions, app, elapsed, hasRole, redraw, refresh, notify} from './state.js';
import {Dialog, here, html, to} from './parts.js';
import {duration} from './text.js';
import {watch} from './curves.js';

const POLL_MILLIS = 2000;
const THEME = 'holdfast.theme';

const NAVIGATION = ['cluster', 'locks', 'waits', 'sessions', 'queues', 'caches', 'semaphores', 'elections', 'groups', 'events', 'keys'];

/** The modules that are not named like their pages. */
const MODULES = {semaphores: 'others', elections: 'others', groups: 'others'};

/** @type {Page | null} */
let page = null;
let opened = 0;
/** Whether the user has just come from another page. */
let arrived = false;
/** @type {AbortController | null} */
let reading = null;
let next = 0;
/** Why the last key was rejected. */
let keyError = '';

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
  return {page: names[0] || 'cluster', names: names.slice(1).filter(name => name), query: Object.fromEntries(new URLSearchParams(query))};
}

async function read() {
  clearTimeout(next);
  reading?.abort();
  const mine = reading = new AbortController();
  const shown = page;
  if (!shown) {
    return;
  }
  try {
    const data = await shown.load(app.place, (to, query, limit) => call('GET', to, {query, limit, signal: mine.signal}));
    if (mine.signal.aborted) {
      return;
    }
    app.data = data;
    app.readAt = performance.now();
    app.error = null;
    keyError = '';
  } catch (failure) {
    if (mine.signal.aborted) {
      return;
    }
    app.error = failure instanceof ApiError ? failure : new ApiError(-1, {detail: String(failure)});
    keyError = key.get() ? app.error.message : keyError;
  }
  const focused = document.activeElement !== document.body;
  redraw();
  if (arrived || (focused && document.activeElement === document.body)) {
    document.querySelector('h1')?.focus(); // the page is new, or focus is lost
    arrived = false;
  }
  if (app.live && !document.hidden) {
    next = setTimeout(read, shown.pause ?? POLL_MILLIS);
  }
}

async function open() {
  const mine = ++opened;
  const there = place();
  const name = NAVIGATION.includes(there.page) ? there.page : 'cluster';
  /** @type {Page[]} indexed by path depth */
  const pages = (await import(`./pages/${MODULES[name] ?? name}.js`))[name];
  const found = pages[there.names.length] ?? pages[0];
  if (mine !== opened) {
    return; // the user navigated away
  }
  if (found !== page || String(there.names) !== String(app.place.names)) {
    arrived = page !== null;
    page = found;
    Object.assign(app, {data: undefined, error: null, notice: ''});
  }
  app.place = there;
  redraw();
  read();
}

async function loadIdentity() {
  try {
    app.me = await get('/me');
  } catch {
    app.me = null; // the first read shows if a key is required
  }
  redraw();
}

/** @param {SubmitEvent} event */
async function signIn(event) {
  event.preventDefault();
  const given = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('key')).trim();
  key.set(given);
  try {
    await call('GET', '/cluster');
    await loadIdentity();
    app.error = null;
    refresh();
  } catch (error) {
    if (key.get() !== given) {
      return; // stale response
    }
    key.forget();
    keyError = /** @type {ApiError} */ (error).message;
    redraw();
  }
}

function signOut() {
  key.forget();
  keyError = '';
  app.data = undefined;
  app.me = null;
  notify('Signed out.');
  loadIdentity();
  refresh();
}

const root = document.documentElement;

const isDark = () => root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;

function toggleTheme() {
  root.dataset.theme = isDark() ? 'light' : 'dark';
  localStorage.setItem(THEME, root.dataset.theme);
  redraw();
}

const KeyForm = () => html`<section class="enter"><h1 tabindex="-1">This cluster requires an API key</h1>
  <form onSubmit=${signIn}>
    <label>API key <input type="password" name="key" required autocomplete="off" placeholder="hf_…" /></label>
    <button class="main">Sign in</button>
  </form>
  ${keyError && html`<p class="problem" role="alert">${keyError}</p>`}
  <p class="muted">The key is kept until you close this tab or sign out, and is sent to this node only.</p></section>`;

function ErrorBanner() {
  const error = app.error;
  if (!error) {
    return null;
  }
  const lost = error.status === 503 || error.status === 504 || error.status === 0;
  return html`<div class="trouble" role="alert">
    <strong>${lost && error.status ? `${here()} cannot reach a majority of the cluster.` : error.title || 'Cannot load this page.'}</strong>
    ${' '}${error.message}
    ${lost && error.status > 0 && html` <a href="#/cluster">Cluster status</a>`}
    ${app.data && html` <span class="muted">Showing data from ${duration(elapsed())} ago.</span>`}
  </div>`;
}

const Frame = () => html`
  <button class="skip" onClick=${() => document.getElementById('main')?.focus()}>Skip to content</button>
  <header class="bar">
    <a class="brand" href="#/cluster"><img src="icon.svg" alt="" width="20" height="20" /> Holdfast</a>
    <nav aria-label="Pages">${NAVIGATION.filter(name => name !== 'keys' || hasRole('admin', 'key')).map(name =>
      html`<a href=${to([name])} aria-current=${app.place.page === name ? 'page' : undefined}>${name}</a>`)}</nav>
    <div class="tools">
      <span class="muted">${node.name && html`at <strong>${node.name}</strong>`}</span>
      <button class="quiet" onClick=${() => { app.live = !app.live; refresh(); }}>${app.live ? 'Pause updates' : 'Resume updates'}</button>
      <button class="quiet" onClick=${toggleTheme}>${isDark() ? 'Light' : 'Dark'} theme</button>
      ${key.get() && html`<button class="quiet" onClick=${signOut}>Sign out</button>`}
      ${app.me?.principal && html`<span class="muted">${app.me.principal}, ${app.me.role}</span>`}
    </div>
  </header>
  <main id="main" tabindex="-1">
    ${app.error?.status === 401 ? html`<${KeyForm} />` : page && html`
      <h1 tabindex="-1">${page.title(app.place, app.data)}</h1>
      <${ErrorBanner} />
      ${app.data !== undefined ? page.view(app.data, app.place) : !app.error && html`<p class="none">Loading …</p>`}`}
  </main>
  <p class="notice" role="status">${app.notice}</p>
  ${app.question && html`<${Dialog} question=${app.question} />`}`;

actions.redraw = () => {
  document.title = page ? `${page.title(app.place, app.data)} – Holdfast` : 'Holdfast';
  render(html`<${Frame} />`, document.body);
};
actions.refresh = read;

const theme = localStorage.getItem(THEME);
if (theme) {
  root.dataset.theme = theme;
}
addEventListener('hashchange', open);
document.addEventListener('visibilitychange', () => document.hidden ? reading?.abort() : read());
addEventListener('keydown', event => {
  const field = document.getElementById('prefix');
  if (event.key === '/' && field && !(event.target instanceof HTMLInputElement)) {
    event.preventDefault();
    field.focus();
  }
});
setInterval(() => document.hidden || redraw(), 1000);
redraw();
loadIdentity();
open();
watch();
