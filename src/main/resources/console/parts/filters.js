// Filters and pagination. Their state is in the address, so every view can be shared as a link.

import {app, prefixes, redraw, refresh} from '../state.js';
import {words} from '../text.js';
import {html, to} from './basics.js';

const TYPING_MILLIS = 250;

let reload = 0;

/** @param {string} id */
const isCursor = id => /cursor$/i.test(id);

/**
 * Changes filters without a new step in the browser's history.
 * @param {Record<string, string>} changes
 * @param {number} [delay] before the reload
 */
export function filter(changes, delay = 0) {
  const kept = Object.entries(app.place.query).filter(([id]) => !isCursor(id));
  const place = {...app.place, query: {...Object.fromEntries(kept), ...changes}};
  history.replaceState(null, '', to([place.page, ...place.names], place.query));
  app.place = place;
  redraw();
  clearTimeout(reload);
  reload = setTimeout(refresh, delay);
}

/** @param {{id: string, label: string, size?: number, example?: string}} props */
export const FilterField = ({id, label, size: width = 14, example}) => html`<label>${label}
  <input type="search" name=${id} size=${width} placeholder=${example} value=${app.place.query[id] || ''}
    spellcheck=${false} autocomplete="off" onInput=${event => filter({[id]: event.target.value}, TYPING_MILLIS)} />
  </label>`;

/** @param {string} id */
const addressField = id =>
  html`<${FilterField} key=${id} id=${id} label=${words(id).replace(/^./, first => first.toUpperCase())} size=${20} />`;

/** The filters of the address. They stand in for the form of a page that the server has refused to load with them. */
export function AddressFilters() {
  const {page, names, query} = app.place;
  const ids = Object.keys(query);
  return (
    ids.length > 0 &&
    html`<form class="filters" role="search" onSubmit=${event => event.preventDefault()}>
      ${ids.map(addressField)}<a href=${to([page, ...names])}>Clear filters</a></form>`
  );
}

export const FilterBox = ({id, label}) => html`<label><input type="checkbox" checked=${app.place.query[id] === 'true'}
  onChange=${event => filter({[id]: event.target.checked ? 'true' : ''})} /> ${label}</label>`;

/**
 * Whether a list needs a prefix besides the search: if the search has missed rows, or one is in use.
 * @param {RowPage} page
 */
export const needsPrefix = page => page.truncatedAt !== undefined || app.place.query.prefix !== undefined;

/** @param {string} prefix */
const prefixButton = prefix => html` <button type="button" onClick=${() => filter({prefix})}>${prefix}</button>`;

/**
 * A row of filters, and what a limited key can see of this kind.
 * @param {{kind?: string, hasPrefix?: boolean, children?: any}} props
 */
export function Filters({kind, hasPrefix = true, children}) {
  const allowed = kind ? prefixes('reader', kind) : [];
  return html`<form class="filters" role="search" onSubmit=${event => event.preventDefault()}>
    <${FilterField} id="search" label="Search" size=${20} />
    ${hasPrefix && html`<${FilterField} id="prefix" label="Prefix" />`}${children}
    ${
      !allowed.includes('') &&
      allowed.length > 0 &&
      html`<span class="muted">Your key is limited to the prefixes
      ${allowed.map(prefixButton)}</span>`
    }
  </form>`;
}

/** The address from which each page was reached; the API's cursors only lead forward. @type {Map<string, string>} */
const predecessors = new Map();

/** @param {{cursor?: string, id?: string}} props the cursor of the next page, and its name in the address */
export function Pages({cursor, id = 'cursor'}) {
  const {place} = app;
  const at = (position = '') => to([place.page, ...place.names], {...place.query, [id]: position});
  const current = place.query[id];
  const previous = current && predecessors.get(at(current));
  return (
    (cursor || current) &&
    html`<nav class="pages" aria-label="Pagination">
    ${current && html`<a href=${at()}>First page</a>`}
    ${previous && html`<a href=${previous}>Previous page</a>`}
    ${cursor && html`<a href=${at(cursor)} onClick=${() => predecessors.set(at(cursor), at(current))}>Next page</a>`}
  </nav>`
  );
}
