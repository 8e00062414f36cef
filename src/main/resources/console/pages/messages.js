// The messages of a queue: browsing, sending and deleting.

import {accepted, call, path} from '../api.js';
import {counted, excerpt, words} from '../text.js';
import {Clock, Countdown, html, Link, Panel} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';
import {filter, FilterField, Pages} from '../parts/filters.js';
import {age, count, Table, text} from '../parts/table.js';
import {Body, checkSyntax, envelope, readBodies} from './bodies.js';

export const MESSAGE_STATES = ['ready', 'in-flight', 'delayed', 'dead'];

const WAIT_REASONS = {
  paused: 'receiving to be resumed',
  'in-flight-limit': "a free place under the queue's in-flight limit",
  rate: "the queue's rate limit",
  'group-order': 'an earlier message of the group',
  'group-delay': 'a delayed message of the group',
  'group-concurrency': "a free place under the group's in-flight limit",
  'group-rate': "the group's rate limit",
  'group-paused': 'the group to be resumed',
  'schedule-overlap': 'an earlier run of its schedule',
};

/** What a ready message, a group or a queue waits for. @param {{waitReason?: string, waitMillis?: number}} waiting */
export const waitsFor = ({waitReason, waitMillis = 0}) =>
  !waitReason
    ? 'a consumer'
    : html`${WAIT_REASONS[waitReason] ?? words(waitReason)}${waitMillis > 0 && html` (<${Countdown} of=${waitMillis} />)`}`;

const PAGE_ROWS = 10;
const REQUESTS_MAX = 10;
const REASON_LENGTH = 80;
const ATTRIBUTE_LENGTH = 40;

/**
 * Fills a page with several requests if necessary: each scans a bounded number of messages, and may find no match.
 * @param {string} of the path of the queue
 * @param {Query} query
 * @param {number} limit
 * @param {Read} read
 */
export async function peek(of, {state, group, cursor}, limit, read) {
  const messages = [];
  let requests = 0;
  do {
    const page = await read(`${of}/messages`, {state, group, cursor, limit: limit - messages.length});
    messages.push(...page.messages);
    cursor = page.cursor;
  } while (cursor && messages.length < limit && ++requests < REQUESTS_MAX);
  return {messages, cursor};
}

/** @param {string} of @param {Query} query @param {Read} read */
export async function readMessages(of, query, read) {
  const {messages, cursor} = await peek(of, query, PAGE_ROWS, read);
  return {messages: await readBodies(of, messages), cursor};
}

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
  {id: 'contentType', label: 'Content type', value: 'application/json', required: true, narrow: true},
  {id: 'group', label: 'Message group', narrow: true},
  {id: 'deduplicationId', label: 'Deduplication id', narrow: true},
  {
    id: 'priority',
    label: 'Priority',
    options: ['', ...'0123456789'],
    hint: '9 is first. Not with an ordered group.',
    narrow: true,
  },
  {id: 'delay', label: 'Delay', hint: 'Such as 30s.', narrow: true},
  {id: 'ttl', label: 'Time to live', hint: 'Such as 1h.', narrow: true},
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
    return duplicate ? `Not sent: it is a duplicate of message ${id}.` : `Message ${id} was sent.`;
  },
});

/** @param {string} topic @returns {Question} */
export const publishMessage = topic => ({
  title: `Publish a message to ${topic}`,
  fields: [{id: 'subject', label: 'Subject', hint: 'Words separated by dots, such as eu.de.paid.'}, ...MESSAGE_FIELDS],
  verb: 'Publish',
  run: async values => {
    const {queues, duplicates, skipped} = await post(path`/topics/${topic}`, values);
    return queues + duplicates + skipped === 0
      ? 'No subscription matches this subject, so the message was discarded.'
      : `Published to ${counted(queues, 'queue')}; ${counted(duplicates, 'duplicate')}, ${skipped} skipped.`;
  },
});

/** @param {string} of @param {string} id @returns {Question} */
const deleteMessage = (of, id) => ({
  title: `Delete message ${id}`,
  text: 'It will not be delivered. This cannot be undone.',
  verb: 'Delete',
  danger: true,
  run: async () => {
    await call('DELETE', `${of}/messages/${id}`);
    return `Message ${id} was deleted.`;
  },
});

/** Redrives exactly these dead letters. @param {string} of @param {string[]} ids @returns {Question} */
export const retryMessages = (of, ids) => ({
  title: ids.length === 1 ? `Retry message ${ids[0]}` : `Retry ${ids.length} messages`,
  text: `This makes ${counted(ids.length, 'dead letter')} ready again, and resets the attempts. Fix the cause of the failure first.`,
  verb: 'Retry',
  run: async () => {
    const {redriven, skipped = []} = await call('POST', `${of}/redrive`, {body: {ids}});
    const causes = [...new Set(skipped.map(({code}) => words(code)))].join(', ');
    return `${counted(redriven, 'message is', 'messages are')} ready again${causes && `; ${skipped.length} skipped (${causes})`}.`;
  },
});

/** @param {string} of @param {string} id @returns {Question} */
export const deliverNow = (of, id) => ({
  title: `Deliver message ${id} now`,
  text: 'This ends its delay or backoff. Pauses, rates and the order of its group still apply.',
  verb: 'Deliver now',
  run: async () => {
    await call('PATCH', `${of}/messages/${id}`, {body: {delay: '0s'}});
    return `Message ${id} is ready.`;
  },
});

/** What a message in any state waits for. @param {any} message */
export const awaited = message =>
  message.state === 'ready' || message.waitReason
    ? waitsFor(message)
    : message.state !== 'dead' &&
      message.remainingMillis >= 0 &&
      html`${message.state === 'delayed' ? 'its due time, in' : 'an acknowledgement, for'} <${Countdown} of=${message.remainingMillis} /> <${Clock} of=${-message.remainingMillis} />`;

/** @param {{of: string, message: any}} props */
function Content({of, message}) {
  const {contentType, attributes = {}} = envelope(of, message) ?? {};
  return html`<${Body} queue=${of} message=${message} />
    <div class="tags">${contentType && html`<small>${contentType}</small>`}${Object.entries(attributes).map(([name, value]) => html`<small class="tag">${excerpt(`${name}=${value}`, ATTRIBUTE_LENGTH)}</small>`)}</div>`;
}

/** The actions that the state of a message allows. @param {string} of @param {any} message @param {boolean} operates @returns {Question[]} */
export const messageActions = (of, {id, state, waitReason}, operates) => [
  ...(state === 'dead' && operates ? [retryMessages(of, [id])] : []),
  ...(state === 'delayed' && !waitReason ? [deliverNow(of, id)] : []),
  ...(state === 'in-flight' ? [] : [deleteMessage(of, id)]),
];

/** @param {{queue: string, of: string, page: {messages: any[], cursor?: string}, query: Query, operates: boolean}} props */
export const Messages = ({
  queue,
  of,
  page,
  query: {state, group, cursor},
  operates,
}) => html`<${Panel} title="Browse messages" get=${`${of}/messages`} query=${{state, group, cursor, bodies: true}}>
  <div class="filters"><label>State <select value=${state || ''} onChange=${event => filter({state: event.target.value})}>
    <option value="">any</option>${MESSAGE_STATES.map(one => html`<option value=${one}>${words(one)}</option>`)}</select></label>
    <${FilterField} id="group" label="Message group" /></div>
  <${Table} fixed rows=${page.messages} none=${page.cursor ? 'No match so far. The next page continues the search.' : 'No messages.'} columns=${[
    text('Id', one => html`<${Link} to=${['queues', queue, one.id]}><code class="figure">${one.id}</code><//>`),
    text('State', one => html`<span class="figure">${words(one.state)}</span>`),
    age('Age', 'ageMillis'),
    count('Attempts', 'attempts'),
    count('Priority', one => one.priority || undefined),
    text('Group', 'group'),
    text('Consumer', 'consumer'),
    text('Waits for', awaited),
    text('Reason', one => excerpt([one.reason, one.failure].filter(Boolean).join(': '), REASON_LENGTH)),
    text('Body', one => html`<${Content} of=${of} message=${one} />`),
    text(
      '',
      one =>
        one.state !== 'in-flight' &&
        html`<span class="acts">${messageActions(of, one, operates).map(action => html`<${Action} action=${action} />`)}</span>`,
    ),
  ]} />
  <${Pages} cursor=${page.cursor} /><//>`;
