// One cache entry: its value, and the copies that nodes and clients hold.

import {accepted, call, path} from '../api.js';
import {hasRole, notify, refresh} from '../state.js';
import {Ago, Countdown, html, Link, Mark, Panel} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';
import {left, List, text} from '../parts/table.js';
import {checkSyntax} from './bodies.js';
import {changedMeanwhile, formatTime, onConflict} from './settings.js';

/** The states of a copy. */
const COPIES = {
  S: 'shared: serves local reads',
  E: 'exclusive: the only copy',
  M: 'modified: newer than the backing store',
  I: 'none',
};

/** The value that was read last, with its entry and its version. */
let shown = {of: '', text: '', type: '', version: ''};

async function show(of) {
  try {
    shown = {of, ...(await call('GET', of, {raw: true}))};
    refresh();
  } catch (error) {
    notify(String(error instanceof Error ? error.message : error));
  }
}

/** Whether an entry in this state has a value for a plain read. @param {string} state */
const hasValue = state => state === 'present';

/** @param {string} content */
const isBinary = content => content.includes('\ufffd') || content.includes('\0');

/** The value, if this version of it was loaded. @param {string} cache @param {any} line */
const loaded = (cache, line) =>
  shown.of === path`/caches/${cache}/entries/${line.key}` && shown.version === line.version ? shown : undefined;

/** The time to live that keeps an entry's expiry; for a stale entry, the one that it was written with. @param {any} line */
const remainingTtl = ({freshMillis, ageMillis}) =>
  typeof freshMillis === 'number'
    ? Math.max(1, Math.ceil((freshMillis > 0 ? freshMillis : ageMillis + freshMillis) / 1000)) * 1000
    : 0;

/** Writes a new entry, or replaces exactly the version of `line`. @param {string} cache @param {any} [line] @returns {Question} */
export function writeEntry(cache, line) {
  const replaces = line && hasValue(line.state);
  const old = replaces ? loaded(cache, line) : undefined;
  /** @returns {Field} */
  const period = (id, label, millis, hint = '') => ({
    id,
    label,
    hint,
    example: 'that of the cache',
    value: replaces ? formatTime(millis) : '',
    narrow: true,
  });
  return {
    title: replaces ? 'Replace the entry' : `Write an entry to ${cache}`,
    text: replaces && `This replaces version ${line.version}. Its tags and remaining lifetime are filled in.`,
    fields: [
      {id: 'key', label: 'Key', value: line?.key, fixed: Boolean(line), required: true},
      {id: 'value', label: 'Value', lines: 6, value: old && !isBinary(old.text) ? old.text : '', required: true},
      {id: 'contentType', label: 'Content type', value: old?.type ?? 'application/json', required: true},
      period('ttl', 'Time to live', replaces && remainingTtl(line), '0s is unlimited.'),
      period('staleWhileRevalidate', 'Stale while revalidate', line?.staleWhileRevalidateMillis),
      period('staleIfError', 'Stale if error', line?.staleIfErrorMillis),
      {id: 'tags', label: 'Tags', lines: 2, hint: 'One per line.', value: replaces ? line.tags?.join('\n') : ''},
    ],
    verb: replaces ? 'Replace' : 'Write',
    next: values => ['caches', cache, line?.key ?? values.key],
    run: async ({tags, ...values}) => {
      checkSyntax(values.value, values.contentType);
      const key = line?.key ?? values.key;
      const item = {
        ...filled(values),
        key,
        valueEncoding: 'text',
        tags: tags
          .split('\n')
          .map(tag => tag.trim())
          .filter(Boolean),
        ...(replaces ? {ifMatch: line.version} : {ifNoneMatch: '*'}),
      };
      const {version} = await call('POST', path`/caches/${cache}/entries/batch-put`, {body: {items: [item]}})
        .then(({items}) => accepted(items[0]))
        .catch(replaces ? changedMeanwhile(key) : onConflict(`${key} already exists. Look it up to replace it.`));
      return `${key} was written as version ${version}.`;
    },
  };
}

/** @param {string} cache @param {{key: string}} entry @returns {Question} */
export const deleteEntry = (cache, {key}) => ({
  title: 'Delete the entry',
  text: `This deletes ${key} from ${cache} and invalidates all its copies.`,
  verb: 'Delete entry',
  danger: true,
  run: async () => {
    await call('DELETE', path`/caches/${cache}/entries/${key}`);
    return `${key} was deleted.`;
  },
});

/** @type {Page} */
export const entryPage = {
  title: ({names}) => names[1],
  load: ({names: [cache, key]}, read) => read(path`/caches/${cache}/entries/${key}/line`),
  toolbar: (line, {names: [cache]}) =>
    hasRole('writer', 'cache', cache) &&
    html`
    <${Action} action=${writeEntry(cache, line)} primary>${hasValue(line.state) ? 'Replace value' : 'Write entry'}<//>
    ${line.state !== 'nothing' && html`<${Action} action=${deleteEntry(cache, line)} />`}`,
  view: (line, {names: [cache, key]}) => {
    const of = path`/caches/${cache}/entries/${key}`;
    const pending = line.directory?.pendingAcknowledgements ?? [];
    return html`
    <p class="lead">${['absent', 'nothing'].includes(line.state) ? 'There is no such entry' : html`Version ${line.version}, written <${Ago} of=${line.ageMillis} />${line.freshMillis < 0 ? ', stale' : line.freshMillis > 0 && html`, fresh for another <${Countdown} of=${line.freshMillis} />`},`} in <${Link} to=${['caches', cache]} />.
      ${' '}Home node: ${line.home ?? 'none'}.${pending.length > 0 && html` <${Mark} kind="warn">Waiting for ${pending.join(', ')} to acknowledge an invalidation.<//>`}</p>
    ${line.tags?.length > 0 && html`<p class="tags">Tags: ${line.tags.map(tag => html`<span class="tag">${tag}</span>`)}</p>`}
    <${List} title="Copies" get=${`${of}/line`} rows=${line.nodes} id=${one => one.node} none="No node has a copy in memory. The first read creates one." columns=${[
      text('Node', 'node'),
      text(
        'MESI state',
        one => html`<${Mark} kind=${one.readable ? 'good' : 'off'}>${COPIES[one.state] ?? one.state}<//>`,
      ),
      text('Version', one => one.readable && one.version),
      left('Lease left', one => one.readable && one.leaseMillis),
      text('Clients with a copy', one => one.clients?.join(', ')),
    ]} />
    ${
      hasValue(line.state) &&
      html`<${Panel} title="Value" get=${of}>${
        loaded(cache, line)
          ? html`<small>${shown.type}</small><pre class="value" tabindex="0">${isBinary(shown.text) ? 'The value is not UTF-8 text. Download it with curl.' : shown.text}</pre>`
          : html`<p><button onClick=${() => show(of)}>Load value</button>
      <small> This creates a copy on this node.</small></p>`
      }<//>`
    }`;
  },
};
