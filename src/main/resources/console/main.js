// The frame around all pages: addresses, navigation, periodic reads.

import {render} from './vendor/preact.mjs';
import {call, get, key, node, Refusal} from './api.js';
import {actions, app, elapsed, may, redraw, refresh, tell} from './state.js';
import {Dialog, here, html, to} from './parts.js';
import {duration} from './text.js';
import {watch} from './curves.js';

const PAUSE_MILLIS = 2000;
const THEME = 'holdfast.theme';

const NAVIGATION = ['cluster', 'locks', 'waits', 'sessions', 'queues', 'caches', 'semaphores', 'elections', 'groups', 'events', 'keys'];

/** The modules that are not named like their pages. */
const MODULES = {semaphores: 'others', elections: 'others', groups: 'others'};

/** @type {Page | null} */
let page = null;
let opened = 0;
/** Whether the reader has just come from another page. */
let arrived = false;
/** @type {AbortController | null} */
let reading = null;
let next = 0;
/** What is wrong with the key that was sent last. */
let wrong = '';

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
    app.refusal = null;
    wrong = '';
  } catch (failure) {
    if (mine.signal.aborted) {
      return;
    }
    app.refusal = failure instanceof Refusal ? failure : new Refusal(-1, {detail: String(failure)});
    wrong = key.get() ? app.refusal.message : wrong;
  }
  const focused = document.activeElement !== document.body;
  redraw();
  if (arrived || (focused && document.activeElement === document.body)) {
    document.querySelector('h1')?.focus(); // the page is new, or focus is lost
    arrived = false;
  }
  if (app.live && !document.hidden) {
    next = setTimeout(read, shown.pause ?? PAUSE_MILLIS);
  }
}

async function open() {
  const mine = ++opened;
  const there = place();
  const name = NAVIGATION.includes(there.page) ? there.page : 'cluster';
  /** @type {Page[]} the list, one of it, and so on */
  const pages = (await import(`./pages/${MODULES[name] ?? name}.js`))[name];
  const found = pages[there.names.length] ?? pages[0];
  if (mine !== opened) {
    return; // the reader has gone on
  }
  if (found !== page || String(there.names) !== String(app.place.names)) {
    arrived = page !== null;
    page = found;
    Object.assign(app, {data: undefined, refusal: null, notice: ''});
  }
  app.place = there;
  redraw();
  read();
}

async function greet() {
  try {
    app.me = await get('/me');
  } catch {
    app.me = null; // a key is asked for: the first reading tells
  }
  redraw();
}

/** @param {SubmitEvent} event */
async function enter(event) {
  event.preventDefault();
  const given = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('key')).trim();
  key.set(given);
  try {
    await call('GET', '/cluster');
    await greet();
    app.refusal = null;
    refresh();
  } catch (refusal) {
    if (key.get() !== given) {
      return; // a late answer
    }
    key.forget();
    wrong = /** @type {Refusal} */ (refusal).message;
    redraw();
  }
}

function forget() {
  key.forget();
  wrong = '';
  app.data = undefined;
  app.me = null;
  tell('The key is forgotten.');
  greet();
  refresh();
}

const root = document.documentElement;

const isDark = () => root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;

function turn() {
  root.dataset.theme = isDark() ? 'light' : 'dark';
  localStorage.setItem(THEME, root.dataset.theme);
  redraw();
}

const KeyForm = () => html`<section class="enter"><h1 tabindex="-1">This cluster asks for a key</h1>
  <form onSubmit=${enter}>
    <label>API key <input type="password" name="key" required autocomplete="off" placeholder="hf_…" /></label>
    <button class="main">Show the cluster</button>
  </form>
  ${wrong && html`<p class="problem" role="alert">${wrong}</p>`}
  <p class="weak">It stays in this tab until you close it or forget it, and is sent to this node only.</p></section>`;

function Trouble() {
  const refusal = app.refusal;
  if (!refusal) {
    return null;
  }
  const lost = refusal.status === 503 || refusal.status === 504 || refusal.status === 0;
  return html`<div class="trouble" role="alert">
    <strong>${lost && refusal.status ? `${here()} does not reach a majority of the cluster.` : refusal.title || 'This cannot be shown.'}</strong>
    ${' '}${refusal.message}
    ${lost && refusal.status > 0 && html` <a href="#/cluster">What this node knows</a>`}
    ${app.data && html` <span class="weak">Below is what it was ${duration(elapsed())} ago.</span>`}
  </div>`;
}

const Frame = () => html`
  <button class="skip" onClick=${() => document.getElementById('main')?.focus()}>Skip to the page</button>
  <header class="bar">
    <a class="brand" href="#/cluster"><img src="icon.svg" alt="" width="20" height="20" /> Holdfast</a>
    <nav aria-label="Pages">${NAVIGATION.filter(name => name !== 'keys' || may('admin', 'key')).map(name =>
      html`<a href=${to([name])} aria-current=${app.place.page === name ? 'page' : undefined}>${name}</a>`)}</nav>
    <div class="tools">
      <span class="weak">${node.name && html`at <strong>${node.name}</strong>`}</span>
      <button class="quiet" onClick=${() => { app.live = !app.live; refresh(); }}>${app.live ? 'Pause updates' : 'Resume updates'}</button>
      <button class="quiet" onClick=${turn}>${isDark() ? 'Light' : 'Dark'} colours</button>
      ${key.get() && html`<button class="quiet" onClick=${forget}>Forget key</button>`}
      ${app.me?.principal && html`<span class="weak">${app.me.principal}, ${app.me.role}</span>`}
    </div>
  </header>
  <main id="main" tabindex="-1">
    ${app.refusal?.status === 401 ? html`<${KeyForm} />` : page && html`
      <h1 tabindex="-1">${page.title(app.place, app.data)}</h1>
      <${Trouble} />
      ${app.data !== undefined ? page.view(app.data, app.place) : !app.refusal && html`<p class="none">Reading …</p>`}`}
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
greet();
open();
watch();
