// The frame around every page: menu, heading, errors and notices.

import {node} from './api.js';
import {apiKey, signOut} from './credentials.js';
import {diagnosisProblem} from './diagnosis.js';
import {KeyForm} from './identity.js';
import {NAVIGATION} from './router.js';
import {app, elapsed, isCurrent, notify, redraw, refresh} from './state.js';
import {duration} from './text.js';
import {here, html, Link, to} from './parts/basics.js';
import {Dialog} from './parts/dialog.js';
import {AddressFilters} from './parts/filters.js';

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

const DataAge = () =>
  app.data !== undefined && html` <span class="muted">Showing data from ${duration(elapsed())} ago.</span>`;

function ErrorBanner() {
  const error = app.error;
  if (!error) {
    return (
      performance.now() > app.overdueAt &&
      html`<div class="trouble"><strong role="alert">${here()} is slow to respond.</strong><${DataAge} /></div>`
    );
  }
  const noMajority = [503, 504].includes(error.status) && ['no-leader', 'outcome-unknown'].includes(error.code);
  const title = noMajority ? `${here()} cannot reach a majority of the cluster.` : error.title;
  return html`<div class="trouble" role="alert">
    <strong>${title || 'Cannot load this page.'}</strong>
    ${error.message}
    ${error.status >= 500 && html` <a href="#/cluster">Cluster status</a>`}
    <${DataAge} />
  </div>`;
}

function DiagnosisBanner() {
  const problem = !app.error && diagnosisProblem();
  return (
    problem && html`<div class="trouble"><strong role="alert">The diagnosis is unavailable.</strong>${problem}</div>`
  );
}

/** On a narrow screen, the menu is shown only on request. */
let isMenuOpen = false;

function toggleMenu() {
  isMenuOpen = !isMenuOpen;
  redraw();
}

function toggleUpdates() {
  app.live = !app.live;
  refresh();
}

/** @param {string} name */
const menuEntry = name => html`<a href=${to([name])} aria-current=${app.place.page === name ? 'page' : undefined}
  onClick=${() => isMenuOpen && toggleMenu()}>${LABELS[name] ?? name}</a>`;

/** @param {[string, string[]]} group its heading and pages */
function menuGroup([heading, pages]) {
  const allowed = pages.filter(name => NAVIGATION[name]());
  return (
    allowed.length > 0 &&
    html`<div role="group" aria-label=${heading}>
      <small aria-hidden="true">${heading}</small>${allowed.map(menuEntry)}</div>`
  );
}

const Menu = () => html`<header class=${isMenuOpen ? 'bar open' : 'bar'}>
  <a class="brand" href="#/cluster"><img src="icon.svg" alt="" width="28" height="28" />
    <span>Holdfast<small>${app.clusterName}</small></span></a>
  <button class="menu" aria-expanded=${isMenuOpen} onClick=${toggleMenu}>Menu</button>
  <nav aria-label="Pages">${Object.entries(MENU).map(menuGroup)}</nav>
  <div class="tools">
    <span class="muted">${node.name && html`Served by <strong>${node.name}</strong>`}</span>
    <button class="quiet" onClick=${toggleUpdates}>${app.live ? 'Pause updates' : 'Resume updates'}</button>
    <button class="quiet" onClick=${toggleTheme}>${isDark() ? 'Light' : 'Dark'} theme</button>
    ${apiKey && html`<button class="quiet" onClick=${signOut}>Sign out</button>`}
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
  ${data !== undefined && html`<div class=${isCurrent() ? '' : 'outdated'}>${page.view(data, place)}</div>`}
  ${data === undefined && isCurrent() && html`<p class="none">Loading …</p>`}
  ${data === undefined && [400, 403].includes(app.error?.status ?? 0) && html`<${AddressFilters} />`}`;

const Notice = () => html`<div class=${app.notice ? 'notice' : 'hidden'}>
  <p role="status">${app.notice}</p>
  ${app.notice && html`<button aria-label="Dismiss" onClick=${() => notify('')}>✕</button>`}</div>`;

export function Frame() {
  const {page, place, data, error, question} = app;
  const wall = place.query.wall === 'true';
  const content = page && html`<${Content} page=${page} place=${place} data=${data} />`;
  return html`
  <button class="skip" onClick=${() => document.getElementById('main')?.focus()}>Skip to content</button>
  ${!wall && html`<${Menu} />`}
  <main id="main" tabindex="-1" class=${wall ? 'wall' : ''}>
    ${error?.status === 401 ? html`<${KeyForm} />` : content}
  </main>
  <${Notice} />
  ${question && html`<${Dialog} key=${question} question=${question} />`}`;
}
