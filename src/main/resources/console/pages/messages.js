// Browsing the messages of a queue, and the actions on one of them.

import {call} from '../api.js';
import {excerpt, words} from '../text.js';
import {Countdown, html, Panel, to} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {filter, FilterField, Pages} from '../parts/filters.js';
import {age, count, Table, text} from '../parts/table.js';
import {Body, envelope, readBodies} from './bodies.js';
import {retryMessages} from './redrive.js';
import {messageLink} from './sending.js';

const MESSAGE_STATES = ['ready', 'in-flight', 'delayed', 'dead'];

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
    : html`${WAIT_REASONS[waitReason] ?? words(waitReason)}
      ${waitMillis > 0 && html` (<${Countdown} of=${waitMillis} />)`}`;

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
      html`${message.state === 'delayed' ? 'its due time, in' : 'an acknowledgement, for'}${' '}
        <${Countdown} of=${message.remainingMillis} />`;

/** @param {{of: string, message: any}} props */
function Content({of, message}) {
  const {contentType, attributes = {}} = envelope(of, message) ?? {};
  const tag = ([name, value]) => html`<small class="tag">${excerpt(`${name}=${value}`, ATTRIBUTE_LENGTH)}</small>`;
  return html`<${Body} queue=${of} message=${message} />
    <div class="tags">${contentType && html`<small>${contentType}</small>`}
      ${Object.entries(attributes).map(tag)}</div>`;
}

/**
 * The actions that the state of a message allows.
 * @param {string} of
 * @param {any} message
 * @param {boolean} operates
 * @returns {Question[]}
 */
export const messageActions = (of, {id, state, waitReason}, operates) => [
  ...(state === 'dead' && operates ? [retryMessages(of, [id])] : []),
  ...(state === 'delayed' && !waitReason ? [deliverNow(of, id)] : []),
  ...(state === 'in-flight' ? [] : [deleteMessage(of, id)]),
];

/** Opens the page of the message whose id is entered. @param {{queue: string}} props */
function Lookup({queue}) {
  const open = event => {
    event.preventDefault();
    location.hash = to(['queues', queue, String(new FormData(event.target).get('messageId')).trim()]);
  };
  return html`<form onSubmit=${open}><label>Id
    <input name="messageId" size="12" required spellcheck=${false} autocomplete="off" /></label>
    <button>Find</button></form>`;
}

/** @param {{queue: string, of: string, page: any, query: Query, operates: boolean}} props */
export function Messages({queue, of, page, query: {state, group, cursor}, operates}) {
  const buttons = one => messageActions(of, one, operates).map(action => html`<${Action} action=${action} />`);
  const columns = [
    text('Id', one => messageLink(queue, one.id)),
    text('State', one => html`<span class="figure">${words(one.state)}</span>`),
    age('Age', 'ageMillis'),
    count('Attempts', 'attempts'),
    count('Priority', one => one.priority || undefined),
    text('Group', 'group'),
    text('Consumer', 'consumer'),
    text('Waits for', awaited),
    text('Reason', one => excerpt([one.reason, one.failure].filter(Boolean).join(': '), REASON_LENGTH)),
    text('Body', one => html`<${Content} of=${of} message=${one} />`),
    text('', one => one.state !== 'in-flight' && html`<span class="acts">${buttons(one)}</span>`),
  ];
  const none = page.problem ?? (page.cursor ? 'No match so far. The next page continues the search.' : 'No messages.');
  return html`<${Panel} title="Browse messages" get=${`${of}/messages`} query=${{state, group, cursor, bodies: true}}>
    <div class="filters">
      <label>State <select value=${state || ''} onChange=${event => filter({state: event.target.value})}>
        <option value="">any</option>${MESSAGE_STATES.map(one => html`<option value=${one}>${words(one)}</option>`)}
      </select></label>
      <${FilterField} id="group" label="Message group" />
      <${Lookup} queue=${queue} /></div>
    <${Table} fixed rows=${page.messages ?? []} none=${none} columns=${columns} />
    <${Pages} cursor=${page.cursor} /><//>`;
}
