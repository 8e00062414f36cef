// The list of caches, and one cache with its keys.

import {call, path} from '../api.js';
import {CHARTS, readHistory} from '../history.js';
import {hasRole} from '../state.js';
import {bytes, counted, latency, number, percent, words} from '../text.js';
import {Facts, html, Link, Mark, muted, Panel, to} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {Action} from '../parts/dialog.js';
import {Filters} from '../parts/filters.js';
import {listing, readRows, Rows, withFullStats} from '../parts/listing.js';
import {marked} from '../parts/marks.js';
import {count, List, names, numeric, size, text} from '../parts/table.js';
import {deleteEntry, entryPage, writeEntry} from './entry.js';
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

/** @param {string} cache */
const entryColumns = cache => [
  text('Key', one => html`<${Link} to=${['caches', cache, one.key]} />`),
  text('State', 'state'),
  numeric(String)('Version', 'version'),
  size('Size', 'bytes'),
  text('', one => hasRole('writer', 'cache', cache) && html`<${Action} action=${deleteEntry(cache, one)}>Delete<//>`),
];

const PREVIEW_LENGTH = 200;

const preview = ({value, valueEncoding}) => {
  const shown = valueEncoding === 'json' ? JSON.stringify(value) : value;
  return valueEncoding === 'base64'
    ? muted('binary')
    : shown.slice(0, PREVIEW_LENGTH) + (shown.length > PREVIEW_LENGTH ? '…' : '');
};

/** @param {{cache: string}} props */
const Lookup = ({cache}) => html`<form class="acts" onSubmit=${event => {
  event.preventDefault();
  location.hash = to(['caches', cache, event.target.lookup.value]);
}}>
  <input name="lookup" aria-label="Key to look up" placeholder="Exact key" required autocomplete="off" spellcheck=${false} /><button>Look up</button></form>`;

/** @type {Page} */
const one = {
  title: place => place.names[0],

  load: async (place, read) => {
    const [name] = place.names;
    const of = path`/caches/${name}`;
    const settings = await read(of);
    const [stats, past, page, leases, values] = await Promise.all([
      read(`${of}/stats`),
      readHistory(`${of}/history`, read),
      readRows(
        {
          of: `${of}/entries`,
          field: 'keys',
          query: {prefix: place.query.prefix, limit: 20},
          columns: entryColumns(name),
        },
        place,
        read,
      ),
      settings.clientCopies && hasRole('reader', 'cache') && read('/cache-clients'),
      place.query.values &&
        read(`${of}/view`, {prefix: place.query.prefix}).catch(error => ({entries: [], problem: error.message})),
    ]);
    return {of, settings, stats, past, page, values, clients: leases?.clients};
  },

  toolbar: ({settings, stats}, {names: [name], query: {prefix}}) => html`
    ${
      hasRole('writer', 'cache', name) &&
      html`<${Action} action=${writeEntry(name)} primary>Write entry<//><${Action} action=${editResource('cache', settings)}>Edit settings<//>
      ${settings.backing === 'none' && html`<${Action} action=${deleteByPrefix(name, prefix)}>Delete by prefix<//>`}`
    }
    ${
      hasRole('operator', 'cache', name) &&
      html`<${Action} action=${clear(name)}>Clear<//>
      <${Action} action=${deleteResource('cache', settings, counted(stats.entries, 'entry', 'entries'))} />`
    }`,

  view: ({of, settings, stats, past, page, values, clients}, {names: [name], query: {prefix}}) => html`
    <p class="lead">${counted(stats.entries, 'entry', 'entries')}, ${bytes(stats.bytes)} of ${bytes(stats.maxBytes)}.
      ${settings.eviction === 'none' && ' Entries are never evicted; a full cache refuses to grow.'}
      ${stats.unavailableGroups.length > 0 && ` The counts exclude unavailable groups: ${stats.unavailableGroups.join(', ')}.`}</p>
    <${Charts} of=${`${of}/history`} history=${past} charts=${[CHARTS.cacheReads, CHARTS.cacheWrites, CHARTS.cacheSize]} />
    <${Panel} title="Entries" get=${`${of}/entries`} query=${{prefix}} side=${html`<${Lookup} cache=${name} />`}>
      <${Filters} /><${Rows} page=${page} columns=${entryColumns(name)} id=${row => row.key} none="No entries." />
      ${settings.backing === 'none' && html`<p><a href=${to(['caches', name], {prefix, values: values ? '' : 'true'})}>${values ? 'Hide values' : 'Watch values'}</a></p>`}<//>
    ${
      values &&
      html`<${List} title="Values" get=${`${of}/view`} query=${{prefix}} rows=${values.entries} id=${one => one.key} none=${values.problem ?? 'No entries.'}
      columns=${[text('Key', 'key'), numeric(String)('Version', 'version'), text('Value', preview)]} />`
    }
    ${
      clients &&
      html`<${List} title="Clients that keep copies" get=${path`/cache-clients`} rows=${clients} id=${one => `${one.node} ${one.client}`}
      none="No client has a lease. The Java client opens one for withLocalCopies()." columns=${[
        text('Client', 'client'),
        text('Node', 'node'),
        count('Copies of all caches', one => one.copies),
        count('Unconfirmed invalidations', one => one.unconfirmed),
      ]} />`
    }
    <${Panel} title="Statistics" get=${`${of}/stats`}>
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
      ]} /><//>
    <${Settings} kind="cache" definition=${settings} />`,
};

export const caches = [list, one, entryPage];
