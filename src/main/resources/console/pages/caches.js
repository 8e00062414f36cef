// The list of caches, and one cache with its keys.

import {call, path} from '../api.js';
import {CHARTS, readHistory} from '../history.js';
import {app, hasRole} from '../state.js';
import {bytes, counted, latency, number, percent, words} from '../text.js';
import {Facts, html, Link, Mark, muted, Panel, to} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {Action} from '../parts/dialog.js';
import {FilterField, Filters} from '../parts/filters.js';
import {listing, readRows, Rows, withFullStats} from '../parts/listing.js';
import {marked} from '../parts/marks.js';
import {count, List, names, numeric, size, text} from '../parts/table.js';
import {entryPage} from './entry.js';
import {createEntry, deleteEntry, purgeByTag} from './entry-actions.js';
import {decodeText} from './entry-values.js';
import {createButton, deleteResource, editResource, Settings} from './settings.js';

const list = listing({
  kind: 'cache',
  diagnosed: true,
  query: {stats: true},
  limitMax: 50,
  complete: (rows, read) => withFullStats('cache', rows, read),
  toolbar: () => createButton('cache'),
  columns: [
    names('Cache', 'caches', 'cache'),
    text('State', ({cache, stats}) =>
      marked(stats.unavailableGroups.length > 0 && html`<${Mark} kind="warn">partitions unavailable<//>`, {
        kind: 'cache',
        name: cache,
      }),
    ),
    count('Entries', one => one.stats.entries),
    size('Size', one => one.stats.bytes),
    size('Maximum size', 'maxBytes'),
    text('Eviction', 'eviction'),
    numeric(percent)('Hit ratio (this node)', one => one.stats.hitRatio),
    numeric(millis => (millis < Infinity ? latency(millis) : muted('unlimited')))(
      'Time to live',
      one => one.ttlMillis || Infinity,
    ),
    text('Backing store', ({backing, stats}) =>
      backing === 'none' ? muted('none') : `${backing}${stats.dirty > 0 ? `, ${number(stats.dirty)} to write` : ''}`,
    ),
  ],
});

/** @returns {Question} */
const clear = cache => ({
  title: 'Clear the cache',
  text: 'Removes all entries on every node. Applications must load or write them again.',
  name: cache,
  verb: 'Clear cache',
  danger: true,
  run: async () => {
    await call('POST', path`/caches/${cache}/clear`);
    return `${cache} is empty.`;
  },
});

/** @param {string} cache @param {string} [prefix] @returns {Question} */
const deleteByPrefix = (cache, prefix) => ({
  title: 'Delete entries by prefix',
  text: 'This deletes every entry whose key starts with the prefix, and cannot be undone.',
  fields: [{id: 'prefix', label: 'Prefix', value: prefix, required: true}],
  name: cache,
  verb: 'Delete entries',
  danger: true,
  run: async values => {
    const {deleted, more} = await call('DELETE', path`/caches/${cache}/entries`, {query: {prefix: values.prefix}});
    return `${counted(deleted, 'entry', 'entries')} deleted${more ? '; repeat this to delete the rest' : ''}.`;
  },
});

/** The states of the API, as the manual calls them. @type {Record<string, string>} */
const ENTRY_STATES = {present: 'fresh', kept: 'retained', absent: 'negative'};

/** @param {{state: string, stale?: boolean}} entry */
const entryState = ({state, stale}) =>
  state === 'present' && stale ? html`<${Mark} kind="warn">stale<//>` : (ENTRY_STATES[state] ?? state);

/** @param {string} cache */
const entryColumns = cache => [
  text('Key', one => html`<${Link} to=${['caches', cache, one.key]} />`),
  text('State', entryState),
  numeric(String)('Version', 'version'),
  size('Size', 'bytes'),
  text('', one => hasRole('writer', 'cache', cache) && html`<${Action} action=${deleteEntry(cache, one)}>Delete<//>`),
];

const PREVIEW_LENGTH = 200;
const EMPTY_PAGES_MAX = 20;

/** @param {{value: string}} entry its value is in base64 */
function preview({value}) {
  const content = decodeText(value);
  if (content === undefined) {
    return muted('binary');
  }
  const rest = content.length > PREVIEW_LENGTH ? '…' : '';
  return html`<code class="exact">${content.slice(0, PREVIEW_LENGTH)}${rest}</code>`;
}

/** Skips the empty pages of a scan over keys that do not match. @param {Read} read @returns {Read} */
const skippingEmptyPages = read => async (of, query) => {
  let page = await read(of, query);
  for (let skipped = 0; page.keys.length === 0 && page.cursor && skipped < EMPTY_PAGES_MAX; skipped++) {
    page = await read(of, {...query, cursor: page.cursor});
  }
  return page;
};

/** @param {{cache: string}} props */
const Lookup = ({cache}) => html`<form class="acts" onSubmit=${event => {
  event.preventDefault();
  location.hash = to(['caches', cache, event.target.lookup.value]);
}}>
  <input name="lookup" aria-label="Key to look up" placeholder="Exact key" required autocomplete="off"
    spellcheck=${false} /><button>Look up</button></form>`;

/** @param {{of: string, settings: any, page: RowPage, query: Record<string, string>}} props */
function Entries({of, settings: {cache, backing}, page, query: {prefix, tag, values}}) {
  const toggled = to(['caches', cache], {prefix, tag, values: values ? '' : 'true'});
  return html`<${Panel} title="Entries" get=${`${of}/entries`} query=${{prefix, tag}}
    side=${html`<${Lookup} cache=${cache} />`}>
    <${Filters}><${FilterField} id="tag" label="Tag" /><//>
    <${Rows} page=${page} columns=${entryColumns(cache)} id=${row => row.key} none="No entries." />
    <p>${
      backing === 'none'
        ? html`<a href=${toggled}>${values ? 'Hide values' : 'Watch values'}</a>`
        : muted('Entries that only Redis has are not listed.')
    }</p><//>`;
}

/** @param {{of: string, view: {entries: any[], problem?: string}, query: Record<string, string>}} props */
const Values = ({of, view, query: {prefix, tag}}) => html`<${List} title="Values" get=${`${of}/view`} query=${{prefix}}
  side=${tag && muted('Not filtered by tag')} rows=${view.entries} id=${row => row.key}
  none=${view.problem ?? 'No entries.'} columns=${[
    text('Key', 'key'),
    numeric(String)('Version', 'version'),
    text('State', row => row.stale && html`<${Mark} kind="warn">stale<//>`),
    text('Value', preview),
  ]} />`;

/** @param {{clients: any[]}} props */
const Clients = ({clients}) => html`<${List} title="Clients that keep copies" get="/cache-clients" rows=${clients}
  id=${row => `${row.node} ${row.client}`}
  none="No client has a lease. The Java client opens one for withLocalCopies()." columns=${[
    text('Client', 'client'),
    text('Node', 'node'),
    count('Copies of all caches', 'copies'),
    count('Unconfirmed invalidations', 'unconfirmed'),
  ]} />`;

/** @param {{of: string, stats: any}} props */
const Statistics = ({of, stats}) => html`<${Panel} title="Statistics" get=${`${of}/stats`}>
  <${Facts} of=${[
    ['Evicted', number(stats.counts.evicted)],
    ['Expired', number(stats.counts.expired)],
    ['Pending write-back', stats.dirty > 0 && number(stats.dirty)],
    [
      'Local copies',
      Object.entries(stats.lines)
        .map(([state, copies]) => `${copies} ${state}`)
        .join(', '),
    ],
    ...Object.entries(stats.gets).map(([result, times]) => [`Local reads: ${words(result)}`, number(times)]),
  ]} /><//>`;

/** A writer may delete only a cache that it has created. @param {any} data @param {Place} place */
function toolbar({settings, stats}, {names: [name], query: {prefix, tag}}) {
  const isOperator = hasRole('operator', 'cache', name);
  const mayDelete = isOperator || settings.creator === app.me?.principal;
  const entries = counted(stats.entries, 'entry', 'entries');
  return (
    hasRole('writer', 'cache', name) &&
    html`<${Action} action=${createEntry(settings)} primary>Write entry<//>
      <${Action} action=${editResource('cache', settings)}>Edit settings<//>
      <${Action} action=${purgeByTag(name, tag)}>Purge by tag<//>
      ${settings.backing === 'none' && html`<${Action} action=${deleteByPrefix(name, prefix)}>Delete by prefix<//>`}
      ${isOperator && html`<${Action} action=${clear(name)}>Clear<//>`}
      ${mayDelete && html`<${Action} action=${deleteResource('cache', settings, entries)} />`}`
  );
}

/** @type {Page} */
const one = {
  title: place => place.names[0],

  load: async (place, read) => {
    const [name] = place.names;
    const {prefix, tag} = place.query;
    const of = path`/caches/${name}`;
    const keys = {of: `${of}/entries`, field: 'keys', query: {prefix, tag, limit: 20}, columns: entryColumns(name)};
    const settings = await read(of);
    const [stats, past, page, leases, values] = await Promise.all([
      read(`${of}/stats`),
      readHistory(`${of}/history`, read),
      readRows(keys, place, skippingEmptyPages(read)),
      settings.clientCopies && hasRole('reader', 'cache') && read('/cache-clients'),
      place.query.values &&
        read(`${of}/view`, {prefix, base64: true}).catch(error => ({entries: [], problem: error.message})),
    ]);
    return {of, settings, stats, past, page, values, clients: leases?.clients};
  },

  toolbar,

  view: ({of, settings, stats, past, page, values, clients}, {query}) => {
    const unavailable = stats.unavailableGroups.join(', ');
    const charts = [CHARTS.cacheReads, CHARTS.cacheWrites, CHARTS.cacheSize];
    return html`
      <p class="lead">${counted(stats.entries, 'entry', 'entries')}, ${bytes(stats.bytes)} of ${bytes(stats.maxBytes)}.
        ${settings.eviction === 'none' && ' Entries are never evicted; a full cache refuses to grow.'}
        ${unavailable && ` The counts exclude unavailable groups: ${unavailable}.`}</p>
      <${Charts} of=${`${of}/history`} history=${past} charts=${charts} />
      <${Entries} of=${of} settings=${settings} page=${page} query=${query} />
      ${values && html`<${Values} of=${of} view=${values} query=${query} />`}
      ${clients && html`<${Clients} clients=${clients} />`}
      <${Statistics} of=${of} stats=${stats} />
      <${Settings} kind="cache" definition=${settings} />`;
  },
};

export const caches = [list, one, entryPage];
