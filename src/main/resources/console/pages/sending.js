// Sending a message to a queue, and publishing one to a topic.

import {accepted, call, path} from '../api.js';
import {counted} from '../text.js';
import {html, Link} from '../parts/basics.js';
import {filled} from '../parts/dialog.js';
import {checkSyntax} from './bodies.js';

/** The most queues that a notice names. */
const NAMED_MAX = 5;

/** @param {string} queue @param {string} id */
export const messageLink = (queue, id) =>
  html`<${Link} to=${['queues', queue, id]}><code class="figure">${id}</code><//>`;

/** @param {string} lines */
function parseAttributes(lines) {
  const attributes = new Map();
  for (const line of lines.split('\n').filter(one => one.trim())) {
    const [, name, value] = /^\s*([^=\s]+)\s*=\s*(.*)$/.exec(line) ?? [];
    if (!name || attributes.has(name)) {
      throw new Error(`Write each attribute once, as name=value, not "${line}".`);
    }
    attributes.set(name, value);
  }
  return Object.fromEntries(attributes);
}

export const MESSAGE_FIELDS = [
  {id: 'body', label: 'Body', lines: 6, required: true},
  {id: 'contentType', label: 'Content type', value: 'application/json', required: true, trim: true, narrow: true},
  {id: 'group', label: 'Message group', trim: true, narrow: true},
  {id: 'deduplicationId', label: 'Deduplication id', trim: true, narrow: true},
  {
    id: 'priority',
    label: 'Priority',
    options: ['', ...'0123456789'],
    hint: '9 is first. Not with an ordered group.',
    narrow: true,
  },
  {id: 'delay', label: 'Delay', hint: 'Such as 30s.', trim: true, narrow: true},
  {id: 'ttl', label: 'Time to live', hint: 'Such as 1h.', trim: true, narrow: true},
  {id: 'attributes', label: 'Attributes', lines: 2, hint: 'One name=value per line.'},
];

/** @param {Record<string, string>} values of MESSAGE_FIELDS */
export function parseMessage({body, attributes, priority, ...options}) {
  checkSyntax(body, options.contentType);
  return {
    text: body,
    attributes: parseAttributes(attributes),
    ...(priority && {priority: Number(priority)}),
    ...filled(options),
  };
}

/** @param {string} of the path of a queue or topic @param {Record<string, string>} values */
const post = async (of, values) =>
  accepted((await call('POST', `${of}/messages/batch`, {body: {messages: [parseMessage(values)]}})).messages[0]);

/** @param {string} queue @returns {Question} */
export const sendMessage = queue => ({
  title: `Send a message to ${queue}`,
  fields: MESSAGE_FIELDS,
  verb: 'Send',
  run: async values => {
    const {id, duplicate} = await post(path`/queues/${queue}`, values);
    const link = messageLink(queue, id);
    return duplicate ? html`Not sent: it is a duplicate of message ${link}.` : html`Message ${link} was sent.`;
  },
});

/** In a pattern, "*" matches one word, and "#" any number. @param {string} pattern @param {string} subject */
function matches(pattern, subject) {
  const words = subject ? subject.split('.') : [];
  // Element n is whether the pattern so far matches the first n words.
  let matched = [true, ...words.map(() => false)];
  for (const part of pattern.split('.')) {
    const before = matched;
    matched = before.map((_, n) =>
      part === '#' ? before.lastIndexOf(true, n) >= 0 : n > 0 && before[n - 1] && ['*', words[n - 1]].includes(part),
    );
  }
  return matched[words.length];
}

/**
 * @param {string} topic
 * @param {{queue: string, match: string[]}[]} subscriptions those that the key may see
 * @returns {Question}
 */
export function publishMessage(topic, subscriptions) {
  /** @param {string} subject */
  const receivers = subject =>
    subscriptions.filter(({match}) => match.some(pattern => matches(pattern, subject))).map(({queue}) => queue);
  return {
    title: `Publish a message to ${topic}`,
    fields: [
      {id: 'subject', label: 'Subject', hint: 'Words separated by dots, such as eu.de.paid.', trim: true},
      ...MESSAGE_FIELDS,
    ],
    affects: ({subject}) => receivers(subject).map(queue => `The queue ${queue}`),
    verb: 'Publish',
    run: async values => {
      const {queues, duplicates, skipped} = await post(path`/topics/${topic}`, values);
      const total = queues + duplicates + skipped;
      if (total === 0) {
        return 'No subscription matches this subject, so the message was discarded.';
      }
      const named = receivers(values.subject).slice(0, NAMED_MAX);
      const links = named.map((queue, at) => html`${at > 0 && ', '}<${Link} to=${['queues', queue]} />`);
      const others = total > named.length && ` and ${total - named.length} more`;
      return html`Published to ${counted(queues, 'queue')}; ${counted(duplicates, 'duplicate')}, ${skipped} skipped.
        ${named.length > 0 && html` The subject matches ${links}${others}.`}`;
    },
  };
}
