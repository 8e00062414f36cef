// The dialogs that write and delete a cache entry.

import {call, path} from '../api.js';
import {counted, duration} from '../text.js';
import {items} from '../parts/fields.js';
import {checkSyntax} from './bodies.js';
import {editableText, encodeText} from './entry-values.js';
import {changedMeanwhile, formatTime, onConflict} from './settings.js';

/** @typedef {{cache: string, jitterPercent: number}} CacheSettings */

const PERIODS = ['ttl', 'staleWhileRevalidate', 'staleIfError'];

/** Whether a plain read returns a value. @param {{state: string}} line */
export const hasValue = ({state}) => state === 'present';

/** Whether the entry's freshness has ended. @param {{freshMillis?: number}} line */
export const isStale = ({freshMillis = 1}) => freshMillis <= 0;

/** @param {CacheSettings} settings @param {string[]} examples what each period is if left empty @returns {Field[]} */
function periodFields({jitterPercent}, examples) {
  const labels = ['Time to live', 'Stale while revalidate', 'Stale if error'];
  const jitter = jitterPercent > 0 ? ` The cache's jitter shortens what you enter by up to ${jitterPercent} %.` : '';
  return PERIODS.map((id, index) => ({
    id,
    label: labels[index],
    example: examples[index],
    hint: id === 'ttl' ? `Such as 5m, or unlimited.${jitter}` : '',
    narrow: true,
    trim: true,
  }));
}

/** @param {string[]} tags @returns {Field} */
const tagsField = tags => ({id: 'tags', label: 'Tags', lines: 2, hint: 'One per line.', value: tags.join('\n')});

/**
 * Sends an edit with the periods that were entered, and returns the notice.
 * @param {string} cache
 * @param {{key: string, node?: string} & Record<string, unknown>} edit
 * @param {Record<string, string>} values
 */
async function send(cache, edit, values) {
  const periods = PERIODS.filter(id => values[id]).map(id => [
    id,
    id === 'ttl' && values[id] === 'unlimited' ? '0s' : values[id],
  ]);
  const body = {...edit, ...Object.fromEntries(periods)};
  const {version} = await call('POST', path`/caches/${cache}/entries/edit`, {body});
  return `${edit.key} was written as version ${version}${edit.node ? ` through ${edit.node}` : ''}.`;
}

/** @param {CacheSettings} settings @param {string} [fixedKey] @param {string} [node] @returns {Question} */
export const createEntry = (settings, fixedKey, node) => ({
  title: `Write an entry to ${settings.cache}${node ? ` through ${node}` : ''}`,
  fields: [
    {id: 'key', label: 'Key', value: fixedKey, fixed: fixedKey !== undefined, required: true},
    {id: 'value', label: 'Value', lines: 6},
    {id: 'contentType', label: 'Content type', value: 'application/json', required: true, trim: true},
    ...periodFields(settings, Array(PERIODS.length).fill('that of the cache')),
    tagsField([]),
  ],
  verb: 'Write',
  next: fixedKey === undefined ? ({key}) => ['caches', settings.cache, key] : undefined,
  run: values => {
    const {key, value, contentType, tags} = values;
    checkSyntax(value, contentType);
    return send(settings.cache, {key, node, base64: encodeText(value), contentType, tags: items(tags)}, values).catch(
      onConflict(`${key} already exists. Look it up to replace it.`),
    );
  },
});

/** What happens to the lifetime unless another is entered. @param {{freshMillis?: number}} line */
function lifetimeNote(line) {
  if (isStale(line)) {
    return 'It is stale. A new value makes it fresh for the lifetime with which it was last written.';
  }
  return line.freshMillis ? `It stays fresh for another ${duration(line.freshMillis)}.` : 'It never expires.';
}

/**
 * The dialog for one version of an entry.
 * @param {CacheSettings} settings
 * @param {any} line
 * @param {{base64: string, contentType: string}} stored
 * @param {string} [node]
 * @returns {Partial<Question>}
 */
function replacement(settings, line, stored, node) {
  const text = editableText(stored.base64);
  const windows = [line.staleWhileRevalidateMillis, line.staleIfErrorMillis];
  return {
    text: `This replaces version ${line.version} of ${line.key}, and keeps what you do not edit. ${lifetimeNote(line)}`,
    fields: [
      {
        id: 'value',
        label: text === undefined ? 'Value, in base64' : 'Value',
        hint: text === undefined ? 'It is not UTF-8 text with one kind of line break.' : '',
        lines: 6,
        value: text ?? stored.base64,
      },
      {id: 'contentType', label: 'Content type', value: stored.contentType, required: true, trim: true},
      ...periodFields(settings, ['unchanged', ...windows.map(millis => `unchanged (${formatTime(millis)})`)]),
      tagsField(line.tags),
    ],
    run: (values, edited) => {
      const {value, contentType, tags} = values;
      if (text !== undefined && (edited.has('value') || edited.has('contentType'))) {
        checkSyntax(value, contentType);
      }
      const edit = {
        key: line.key,
        node,
        ifMatch: line.version,
        ...(edited.has('value') && {base64: text === undefined ? value.replace(/\s/g, '') : encodeText(value)}),
        ...(edited.has('contentType') && {contentType}),
        ...(edited.has('tags') && {tags: items(tags, line.tags)}),
      };
      return send(settings.cache, edit, values).catch(changedMeanwhile(line.key));
    },
  };
}

/**
 * Writes a missing entry, or replaces the version that is current when the dialog opens.
 * @param {CacheSettings} settings
 * @param {{key: string, state: string}} shown
 * @param {string} [node] the node that performs the write
 * @returns {Question}
 */
export function writeEntry(settings, shown, node) {
  if (!hasValue(shown)) {
    return createEntry(settings, shown.key, node);
  }
  const of = path`/caches/${settings.cache}/entries/${shown.key}`;
  return {
    title: node ? `Write through ${node}` : 'Replace the entry',
    verb: node ? 'Write' : 'Replace',
    prepare: async read => {
      const [line, stored] = await Promise.all([read(`${of}/line`), read(`${of}/probe`)]);
      if (stored.base64 === undefined || stored.version !== line.version) {
        throw new Error(`${shown.key} has just changed. Close this dialog, and open it again.`);
      }
      return replacement(settings, line, stored, node);
    },
    run: () => Promise.reject(new Error('The entry is still being read.')),
  };
}

/** @param {string} cache @param {{key: string, version: string}} entry @returns {Question} */
export const deleteEntry = (cache, {key, version}) => ({
  title: 'Delete the entry',
  text: `This deletes version ${version} of ${key} from ${cache}, and invalidates all its copies.`,
  verb: 'Delete entry',
  danger: true,
  run: async () => {
    await call('DELETE', path`/caches/${cache}/entries/${key}`, {conditions: {'If-Match': `"${version}"`}}).catch(
      changedMeanwhile(key),
    );
    return `${key} was deleted.`;
  },
});

/** @param {string} cache @param {string} [tag] @returns {Question} */
export const purgeByTag = (cache, tag) => ({
  title: 'Purge entries by tag',
  text: `This purges every entry of ${cache} that has one of the tags, whatever its key.`,
  fields: [
    {id: 'tags', label: 'Tags', lines: 2, hint: 'One per line.', value: tag, required: true},
    {
      id: 'mode',
      label: 'Mode',
      options: ['hard', 'soft'],
      hint: 'A hard purge removes the entries. A soft one makes them stale, and removes those without a stale period.',
    },
  ],
  affects: ({tags}) => items(tags, tag ? [tag] : []).map(one => `All entries with the tag ${one}`),
  verb: 'Purge',
  danger: true,
  run: async ({tags, mode}) => {
    const body = {tags: items(tags, tag ? [tag] : []), mode};
    const purged = await call('POST', path`/caches/${cache}/purge`, {body});
    return `Purged ${counted(purged.tags.length, 'tag')}: ${purged.tags.join(', ')}.`;
  },
});
