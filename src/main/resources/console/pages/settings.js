// The settings of queues and caches, and the dialogs that create, edit and delete them.

import {call, path} from '../api.js';
import {prefixes} from '../state.js';
import {Facts, html, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';

const SIZE_UNITS = {TiB: 2 ** 40, GiB: 2 ** 30, MiB: 2 ** 20, KiB: 1024, B: 1};
const TIME_UNITS = {d: 86400000, h: 3600000, m: 60000, s: 1000, ms: 1};

/** Formats in the largest unit that needs no rounding, so that saving changes nothing. @param {number} value @param {Record<string, number>} units */
function exact(value, units, space = '') {
  const [unit, factor] = Object.entries(units).find(([, each]) => value % each === 0) ?? ['', 1];
  return `${value / factor}${space}${unit}`;
}

/** @param {string} input @param {string} label */
function parseSize(input, label) {
  const [, amount, unit = 'B'] = /^(\d+(?:\.\d+)?) *([KMGT]iB|B)?$/.exec(input) ?? [];
  if (!amount) {
    throw new Error(`${label} must be a size such as 512 KiB, 100 MiB or 2 GiB, not "${input}".`);
  }
  return Math.round(Number(amount) * SIZE_UNITS[unit]);
}

/** @param {string} input @param {string} label */
function parseInteger(input, label) {
  if (!/^\d+$/.test(input)) {
    throw new Error(`${label} must be a whole number, not "${input}".`);
  }
  return Number(input);
}

/** @param {string} input @param {string} label */
function parseRate(input, label) {
  const [, count, per, burst] = /^(\d+) +per +([^,]+)(?:, *burst +(\d+))?$/.exec(input) ?? [];
  if (!count) {
    throw new Error(`${label} must be written like "100 per 1s" or "60 per 1m, burst 5", not "${input}".`);
  }
  return {count: Number(count), per, burst: burst ? Number(burst) : null};
}

/** Omits a default burst, which must follow the rate when that is edited. @param {{count: number, perMillis: number, burst: number}} rate */
const formatRate = ({count, perMillis, burst}) =>
  `${count} per ${formatTime(perMillis)}${burst === Math.max(1, Math.floor((count * 100) / perMillis)) ? '' : `, burst ${burst}`}`;

/** @param {number} millis */
export const formatTime = millis => (millis ? exact(millis, TIME_UNITS) : '0s');

const NO_PATTERN = '(no pattern)';

/** @param {string[]} match */
export const patterns = (match, separator = ', ') => match.join(separator) || NO_PATTERN;

/** The consequence of a queue that accepts no messages. @param {{topic?: string, whenFull?: string}} queue */
export const whileFull = ({topic, whenFull}) =>
  !topic
    ? 'sends are rejected'
    : whenFull === 'skip'
      ? `it misses publications to ${topic}`
      : `matching publications to ${topic} are rejected`;

/** @typedef {(id: string, label: string, example: string, hint?: string) => Setting} SettingKind the example is the default */

/** @type {SettingKind} */
const time = (id, label, example, hint) => ({id, label, example, hint, source: `${id}Millis`, format: formatTime});
/** A time that the API calls 0s if there is no limit. @param {string} id @param {string} label @param {string} [hint] @returns {Setting} */
const lifetime = (id, label, hint) => ({
  ...time(id, label, 'unlimited', hint),
  format: value => (value ? formatTime(value) : 'unlimited'),
  parse: input => (input === 'unlimited' ? '0s' : input),
});
/** @type {SettingKind} */
const capacity = (id, label, example, hint) => ({
  id,
  label,
  example,
  hint,
  format: value => exact(value, SIZE_UNITS, ' '),
  parse: parseSize,
});
/** @type {SettingKind} */
const integer = (id, label, example, hint) => ({id, label, example, hint, parse: parseInteger});

/** @type {SettingKind} */
const rate = (id, label, example, hint) => ({id, label, example, hint, parse: parseRate, format: formatRate});

/** @type {Record<string, Setting[]>} */
export const SETTINGS = {
  queue: [
    {
      ...integer('shards', 'Shards', '1', 'Or auto. Cannot change later.'),
      immutable: true,
      parse: (input, label) => (input === 'auto' ? input : parseInteger(input, label)),
    },
    lifetime('ttl', 'Time to live'),
    lifetime('keepDead', 'Keep dead letters', 'Deletes older ones.'),
    time('visibility', 'Visibility timeout', '30s'),
    integer('failuresMax', 'Maximum failures', '5'),
    integer('attemptsMax', 'Maximum attempts', '100'),
    time('backoff', 'Backoff', '1s'),
    time('backoffMax', 'Maximum backoff', '5m'),
    {
      id: 'onFailure',
      label: 'On failure in a group',
      options: ['', 'block', 'skip', 'bury-group'],
      hint: 'Default: block; skip if unordered.',
    },
    {id: 'onExpiry', label: 'On expiry', options: ['drop', 'bury']},
    {id: 'deduplicationMode', label: 'Deduplication mode', options: ['window', 'pending']},
    time('deduplication', 'Deduplication window', '10m'),
    integer('messagesMax', 'Maximum messages', '10000000'),
    integer('groupMessagesMax', 'Maximum messages per group', 'unlimited', 'Further sends to that group are rejected.'),
    capacity('bytesMax', 'Maximum size', '64 GiB'),
    integer('inFlightMax', 'Maximum in flight', '20000'),
    integer(
      'groupConcurrency',
      'Maximum in flight per group',
      '',
      'Makes groups unordered. Cannot be added or removed later.',
    ),
    rate('rate', 'Rate', 'unlimited', 'Such as 100 per 1s, burst 10.'),
    rate('groupRate', 'Rate per group', 'unlimited', 'Such as 60 per 1m.'),
    {id: 'topic', label: 'Topic', hint: 'Subscribes to it. Cannot change later.', immutable: true},
    {
      id: 'match',
      label: 'Subject patterns',
      example: '#',
      lines: 2,
      hint: `One per line, such as eu.*.paid. Enter ${NO_PATTERN} to unsubscribe.`,
      format: all => patterns(all, '\n'),
      parse: input => (input === NO_PATTERN ? [] : input.split(/\n+/)),
    },
    {
      id: 'whenFull',
      label: 'Publications when full',
      options: ['', 'reject', 'skip'],
      hint: 'Default: reject; skip if temporary.',
    },
    {id: 'session', label: 'Session', hint: 'The queue is deleted when it ends.', immutable: true},
  ],
  cache: [
    capacity('maxBytes', 'Maximum size', '1 GiB', 'Lowering it evicts entries.'),
    lifetime('ttl', 'Time to live'),
    {id: 'backing', label: 'Backing store', options: ['none', 'redis'], hint: 'Cannot change later.', immutable: true},
    time('staleWhileRevalidate', 'Stale while revalidate', '0s'),
    time('staleIfError', 'Stale if error', '0s'),
    time('negativeTtl', 'Negative time to live', '1m'),
    {...integer('jitter', 'Jitter in percent', '0'), source: 'jitterPercent'},
    {
      id: 'eviction',
      label: 'Eviction',
      options: ['use', 'written', 'none'],
      hint: 'By use, or oldest write first. None is fixed at creation.',
    },
    {id: 'copies', label: 'Node copies', options: ['all', 'leader-region']},
    {
      id: 'clientCopies',
      label: 'Client copies',
      options: ['off', 'on'],
      format: value => (value ? 'on' : 'off'),
      parse: input => input === 'on',
    },
  ],
};

/** @param {Setting} setting @param {any} definition */
const current = ({id, source = id, format = String}, definition) =>
  definition[source] === undefined ? '' : format(definition[source]);

/** An empty field becomes null, which restores the default. @param {Setting[]} settings @param {Record<string, string>} values */
const parsed = (settings, values) =>
  Object.fromEntries(
    settings.map(({id, label, parse = input => input}) => [
      id,
      values[id].trim() ? parse(values[id].trim(), label) : null,
    ]),
  );

/** Returns a rejection handler that explains a failed precondition. @param {string} message @returns {(error: any) => never} */
export const onConflict = message => error => {
  throw error.status === 412 ? new Error(message) : error;
};

/** @param {string} name */
export const changedMeanwhile = name =>
  onConflict(`${name} has changed since this dialog was opened. Cancel, check it, and try again.`);

/** @param {string} kind @param {Record<string, string>} [presets] @returns {Question} */
export const createResource = (kind, presets = {}) => ({
  title: `Create a ${kind}`,
  text: 'Empty fields get the defaults shown.',
  fields: [
    {id: 'name', label: 'Name', required: true},
    ...SETTINGS[kind].map(setting => ({...setting, narrow: true, value: presets[setting.id]})),
  ],
  verb: 'Create',
  next: ({name}) => [`${kind}s`, name],
  run: async values => {
    const body = parsed(
      SETTINGS[kind].filter(({id}) => values[id].trim()),
      values,
    );
    await call('PUT', path`/${kind}s/${values.name}`, {body, conditions: {'If-None-Match': '*'}}).catch(
      onConflict(`The ${kind} ${values.name} already exists. Choose another name.`),
    );
    return `${values.name} was created.`;
  },
});

/** @param {string} kind */
export const createButton = kind =>
  prefixes('writer', kind).length > 0 && html`<${Action} action=${createResource(kind)} primary>Create ${kind}<//>`;

/** Saves only the settings that were changed. @param {string} kind @param {any} definition @param {string[]} [only] the settings to offer @returns {Question} */
export const editResource = (kind, definition, only) => ({
  title: `Settings of ${definition[kind]}`,
  text: 'Clear a field to restore its default.',
  fields: SETTINGS[kind]
    .filter(({id}) => only?.includes(id) ?? true)
    .map(setting => ({...setting, narrow: !only, value: current(setting, definition), fixed: setting.immutable})),
  verb: 'Save',
  run: async values => {
    const body = parsed(
      SETTINGS[kind].filter(setting => setting.id in values && values[setting.id] !== current(setting, definition)),
      values,
    );
    await call('PATCH', path`/${kind}s/${definition[kind]}`, {
      body,
      conditions: {'If-Match': `"${definition.version}"`},
    }).catch(changedMeanwhile(definition[kind]));
    return `The settings of ${definition[kind]} were saved.`;
  },
});

/** @param {string} kind @param {any} definition @param {string} content what is lost with it @returns {Question} */
export const deleteResource = (kind, {[kind]: name, version}, content) => ({
  title: `Delete the ${kind}`,
  text: `This deletes ${name} and its ${content}, and cannot be undone.`,
  name,
  verb: `Delete ${kind}`,
  danger: true,
  next: () => [`${kind}s`],
  run: async () => {
    await call('DELETE', path`/${kind}s/${name}`, {conditions: {'If-Match': `"${version}"`}}).catch(
      changedMeanwhile(name),
    );
    return `${name} was deleted.`;
  },
});

/** @param {{kind: string, definition: any}} props */
export const Settings = ({
  kind,
  definition,
}) => html`<${Panel} title="Settings" get=${path`/${kind}s/${definition[kind]}`}>
  <${Facts} of=${SETTINGS[kind].map(setting => [setting.label, current(setting, definition)])} /><//>`;
