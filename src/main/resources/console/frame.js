// The frame around every page: menu, heading, errors and notices.

import {key, node} from './api.js';
import {diagnosisProblem} from './diagnosis.js';
import {KeyForm, signOut} from './identity.js';
import {NAVIGATION} from './router.js';
import {app, elapsed, redraw, refresh} from './state.js';
import {duration} from './text.js';
import {here, html, Link, to} from './parts/basics.js';
import {Dialog} from './parts/dialog.js';

const THEME = 'holdfast.theme';

/** The pages under each heading of the menu. */
const MENU = {
  Cluster: ['cluster', 'load', 'capacity', 'events', 'keys', 'help'],
  Locks: ['locks', 'waits', 'sessions', 'semaphores', 'elections', 'groups'],
  Messages: ['queues', 'schedules', 'topics'],
  Caches: ['caches'],
};

/** The entries whose page names are ambiguous in the menu. */
const LABELS = {cluster: 'overview', groups: 'member groups'};

const root = document.documentElement;

const isDark = () =>
  root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;

function toggleTheme() {
  root.dataset.theme = isDark() ? 'light' : 'dark';
  localStorage.setItem(THEME, root.dataset.theme);
  redraw();
}

export function restoreTheme() {
  const theme = localStorage.getItem(THEME);
  if (theme) {
    root.dataset.theme = theme;
  }
}

function ErrorBanner() {
  const error = app.error;
  if (!error) {
    return null;
  }
  const lost = error.status === 503 || error.status === 504 || error.status === 0;
  return html`<div class="trouble" role="alert">
    <strong>${lost && error.status ? `${here()} cannot reach a majority of the cluster.` : error.title || 'Cannot load this page.'}</strong>
    ${error.message}
    ${lost && error.status > 0 && html` <a href="#/cluster">Cluster status</a>`}
    ${app.data && html` <span class="muted">Showing data from ${duration(elapsed())} ago.</span>`}
  </div>`;
}

function DiagnosisBanner() {
  const problem = !app.error && diagnosisProblem();
  return (
    problem && html`<div class="trouble"><strong role="alert">The diagnosis is unavailable.</strong>${problem}</div>`
  );
}

/** @param {{heading: string, pages: string[]}} props */
const MenuGroup = ({heading, pages}) =>
  pages.length > 0 &&
  html`<div role="group" aria-label=${heading}>
  <small aria-hidden="true">${heading}</small>
  ${pages.map(name => html`<a href=${to([name])} aria-current=${app.place.page === name ? 'page' : undefined}>${LABELS[name] ?? name}</a>`)}</div>`;

const Menu = () => html`<header class="bar">
  <a class="brand" href="#/cluster"><img src="icon.svg" alt="" width="28" height="28" /><span>Holdfast<small>${app.clusterName}</small></span></a>
  <nav aria-label="Pages">${Object.entries(MENU).map(
    ([heading, pages]) => html`<${MenuGroup} heading=${heading} pages=${pages.filter(name => NAVIGATION[name]())} />`,
  )}</nav>
  <div class="tools">
    <span class="muted">${node.name && html`Served by <strong>${node.name}</strong>`}</span>
    <button class="quiet" onClick=${() => {
      app.live = !app.live;
      refresh();
    }}>${app.live ? 'Pause updates' : 'Resume updates'}</button>
    <button class="quiet" onClick=${toggleTheme}>${isDark() ? 'Light' : 'Dark'} theme</button>
    ${key.get() && html`<button class="quiet" onClick=${signOut}>Sign out</button>`}
    ${app.me?.principal && html`<span class="muted">${app.me.principal}, ${app.me.role}</span>`}
  </div>
</header>`;

/** Links to the pages above this one. @param {{levels: string[]}} props */
const Breadcrumbs = ({levels}) =>
  levels.length > 1 &&
  html`<nav class="crumbs" aria-label="Breadcrumbs">
  ${levels.slice(0, -1).map((_, index) => html`<${Link} to=${levels.slice(0, index + 1)} />${' / '}`)}</nav>`;

/** @param {{page: Page, place: Place, data: any}} props */
const Content = ({page, place, data}) => html`
  <${Breadcrumbs} levels=${[place.page, ...place.names]} />
  <div class="heading">
    <h1 tabindex="-1">${page.title(place, data)}</h1>
    <time>${new Date().toLocaleTimeString('en-GB', {timeStyle: 'long'})}${!app.live && ', updates paused'}</time>
    ${data !== undefined && page.toolbar && html`<span class="acts">${page.toolbar(data, place)}</span>`}
  </div>
  <${ErrorBanner} />
  ${page.diagnosed && html`<${DiagnosisBanner} />`}
  ${data !== undefined ? page.view(data, place) : !app.error && html`<p class="none">Loading …</p>`}`;

export function Frame() {
  const wall = app.place.query.wall === 'true';
  return html`
  <button class="skip" onClick=${() => document.getElementById('main')?.focus()}>Skip to content</button>
  ${!wall && html`<${Menu} />`}
  <main id="main" tabindex="-1" class=${wall ? 'wall' : ''}>
    ${app.error?.status === 401 ? html`<${KeyForm} />` : app.page && html`<${Content} page=${app.page} place=${app.place} data=${app.data} />`}
  </main>
  <p class="notice" role="status">${app.notice}</p>
  ${app.question && html`<${Dialog} question=${app.question} />`}`;
}
