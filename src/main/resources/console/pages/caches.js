// All caches, one cache and its keys, and one entry with the nodes that have a copy of it.

import {call, path} from '../api.js';
import {hasRole, refresh, notify} from '../state.js';
import {Action, Age, count, Facts, html, Countdown, left, Link, List, listing, Mark, names, Pages, Panel, size, text, muted} from '../parts.js';
import {bytes, duration, number, words} from '../text.js';

const list = listing({
  kind: 'cache',
  none: 'No caches. Create one: ./holdfast cache create users',
  query: {stats: true},
  columns: [
    names('Cache', 'caches', 'cache'),
    count('Entries', one => one.stats.entries),
    text('Size', one => `${bytes(one.stats.bytes)} of ${bytes(one.maxBytes)}`),
    text('Hit ratio (this node)', ({stats: {hitRatio}}) => Number.isFinite(hitRatio) ? `${(100 * hitRatio).toFixed(1)} %` : muted('–')),
    text('Time to live', one => one.ttlMillis > 0 ? duration(one.ttlMillis) : 'unlimited'),
    text('Backing store', ({backing, stats}) => backing === 'none' ? muted('none') : `${backing}${stats.dirty > 0 ? `, ${number(stats.dirty)} to write` : ''}`),
  ],
});

/** @returns {Question} */
const clear = cache => ({
  title: 'Clear the cache',
  text: 'Removes all entries on every node. Your data source takes the load until the cache refills.',
  name: cache,
  verb: 'Clear cache',
  danger: true,
  run: async () => {
    await call('POST', path`/caches/${cache}/clear`);
    return `${cache} is empty.`;
  },
});

/** @type {Page} */
const one = {
  title: ({names}) => names[0],
  load: async ({names: [name], query: {cursor}}, read) => ({
    stats: await read(path`/caches/${name}/stats`), page: await read(path`/caches/${name}/entries`, {cursor}),
    clients: hasRole('reader', 'cache', '') && (await read(path`/caches/${name}`)).clientCopies && (await read(path`/cache-clients`)).clients,
  }),
  view: ({stats, page, clients}, {names: [name]}) => html`
    <${Panel} title="Statistics" get=${path`/caches/${name}/stats`} side=${hasRole('operator', 'cache', name) && html`<${Action} action=${clear(name)}>Clear<//>`}>
      <${Facts} of=${[['Entries', number(stats.entries)], ['Size', `${bytes(stats.bytes)} of ${bytes(stats.maxBytes)}`],
    ['Evicted', number(stats.counts.evicted)], ['Expired', number(stats.counts.expired)], ['Pending write-back', stats.dirty > 0 && number(stats.dirty)],
    ['Local copies', Object.entries(stats.lines).map(([state, copies]) => `${copies} ${state}`).join(', ')],
    ...Object.entries(stats.gets).map(([result, times]) => [`Local reads: ${words(result)}`, number(times)])]} /><//>
    <${List} title="Entries" get=${path`/caches/${name}/entries`} rows=${page.keys} id=${one => one.key} none="No entries." columns=${[
  text('Key', one => html`<${Link} to=${['caches', name, one.key]} />`), text('Version', 'version'), text('State', 'state'), size('Size', 'bytes')]} />
      <${Pages} cursor=${page.cursor} />
    ${clients && html`<${List} title="Clients that keep copies" get=${path`/cache-clients`} rows=${clients} id=${one => `${one.node} ${one.client}`}
      none="No client has a lease. The Java client opens one for withLocalCopies()." columns=${[
  text('Client', 'client'), text('Node', 'node'), count('Copies of all caches', one => one.copies), count('Unconfirmed invalidations', one => one.unconfirmed)]} />`}`,
};

/** The MESI states of a copy. */
const COPIES = {S: 'shared: serves local reads', E: 'exclusive: the only copy', M: 'modified: newer than the backing store', I: 'none'};

/** The value that was read last, with its entry and its version. */
let shown = {of: '', text: '', version: ''};

async function show(of) {
  try {
    shown = {of, ...await call('GET', of, {raw: true})};
    refresh();
  } catch (error) {
    notify(String(error instanceof Error ? error.message : error));
  }
}

/** @type {Page} */
const entry = {
  title: ({names}) => names[1],
  load: ({names: [cache, key]}, read) => read(path`/caches/${cache}/entries/${key}/line`),
  view: (line, {names: [cache, key]}) => {
    const of = path`/caches/${cache}/entries/${key}`;
    const pending = line.directory?.pendingAcknowledgements ?? [];
    return html`
    <p class="lead">${['absent', 'nothing'].includes(line.state) ? 'There is no such entry' : html`Version ${line.version}, written <${Age} of=${line.ageMillis} /> ago${line.freshMillis < 0 ? ', stale' : line.freshMillis > 0 && html`, fresh for another <${Countdown} of=${line.freshMillis} />`},`} in <${Link} to=${['caches', cache]} />.
      ${' '}Home node: ${line.home ?? 'none'}.${pending.length > 0 && html` <${Mark} kind="warn">Waiting for ${pending.join(', ')} to acknowledge an invalidation.<//>`}</p>
    <${List} title="Copies" get=${`${of}/line`} rows=${line.nodes} id=${one => one.node} none="No node has a copy in memory. The first read creates one." columns=${[
  text('Node', 'node'), text('State', one => html`<${Mark} kind=${one.readable ? 'good' : 'off'}>${COPIES[one.state] ?? one.state}<//>`),
  text('Version', one => one.readable && one.version), left('Lease left', one => one.readable && one.leaseMillis),
  text('Clients with a copy', one => one.clients?.join(', '))]} />
    <${Panel} title="Value" get=${of}>${shown.of === of && shown.version === line.version ? html`<pre class="command">${shown.text}</pre>`
    : html`<p><button onClick=${() => show(of)}>Load value</button>
      <small> This creates a copy on this node.</small></p>`}<//>`;
  },
};

export const caches = [list, one, entry];
