// The settings of queues and caches, and how each is written in a field.

import {items} from '../parts/fields.js';

/** @type {Record<string, number>} */
const SIZE_UNITS = {TiB: 2 ** 40, GiB: 2 ** 30, MiB: 2 ** 20, KiB: 1024, B: 1};
const TIME_UNITS = {d: 86400000, h: 3600000, m: 60000, s: 1000, ms: 1};

/**
 * Formats in the largest unit that needs no rounding, so that saving changes nothing.
 * @param {number} value
 * @param {Record<string, number>} units
 */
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

/**
 * Omits a default burst, which must follow the rate when that is edited.
 * @param {{count: number, perMillis: number, burst: number}} rate
 */
function formatRate({count, perMillis, burst}) {
  const isDefault = burst === Math.max(1, Math.floor((count * 100) / perMillis));
  return `${count} per ${formatTime(perMillis)}${isDefault ? '' : `, burst ${burst}`}`;
}

/** @param {number} millis */
export const formatTime = millis => (millis ? exact(millis, TIME_UNITS) : '0s');

const UNLIMITED = 'unlimited';
const NO_PATTERN = '(no pattern)';

/** @param {string} input */
const isUnlimited = input => input.toLowerCase() === UNLIMITED;

/** @param {string[]} match */
export const patterns = (match, separator = ', ') => match.join(separator) || NO_PATTERN;

/**
 * @typedef {(id: string, label: string, example: string, hint?: string) => Setting} SettingKind the example is the
 * default
 */

/** @type {SettingKind} */
const time = (id, label, example, hint) => ({id, label, example, hint, source: `${id}Millis`, format: formatTime});
/**
 * A time that the API calls 0s if there is no limit.
 * @param {string} id
 * @param {string} label
 * @param {string} [hint]
 * @returns {Setting}
 */
const lifetime = (id, label, hint) => ({
  ...time(id, label, UNLIMITED, hint),
  format: value => (value ? formatTime(value) : UNLIMITED),
  parse: input => (isUnlimited(input) ? '0s' : input),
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

/** A limit that is absent by default. @param {Setting} setting @returns {Setting} */
const optional = setting => ({
  ...setting,
  parse: (input, label) => (isUnlimited(input) ? null : setting.parse?.(input, label)),
});

/** @type {SettingKind} */
const rate = (id, label, example, hint) => optional({id, label, example, hint, parse: parseRate, format: formatRate});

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
    optional(
      integer('groupMessagesMax', 'Maximum messages per group', UNLIMITED, 'Further sends to that group are rejected.'),
    ),
    capacity('bytesMax', 'Maximum size', '64 GiB'),
    integer('inFlightMax', 'Maximum in flight', '20000'),
    integer(
      'groupConcurrency',
      'Maximum in flight per group',
      '',
      'Makes groups unordered. Cannot be added or removed later.',
    ),
    rate('rate', 'Rate', UNLIMITED, 'Such as 100 per 1s, burst 10.'),
    rate('groupRate', 'Rate per group', UNLIMITED, 'Such as 60 per 1m.'),
    {id: 'topic', label: 'Topic', hint: 'Subscribes to it. Cannot change later.', immutable: true},
    {
      id: 'match',
      label: 'Subject patterns',
      example: '#',
      lines: 2,
      hint: `Separated by commas or lines, such as eu.*.paid. Enter ${NO_PATTERN} to unsubscribe.`,
      format: all => patterns(all, '\n'),
      parse: (input, _label, old = '') => (input === NO_PATTERN ? [] : items(input, old.split('\n'))),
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
export const current = ({id, source = id, format = String}, definition) =>
  definition[source] === undefined ? '' : format(definition[source]);

/**
 * An empty field becomes null, which restores the default.
 * @param {Setting[]} settings
 * @param {Record<string, string>} values
 */
export const parsed = (settings, values) =>
  Object.fromEntries(
    settings.map(({id, label, value, parse}) => [
      id,
      values[id].trim() ? (parse ?? String)(values[id].trim(), label, value) : null,
    ]),
  );
