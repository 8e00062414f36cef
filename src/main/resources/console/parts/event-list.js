// The latest events of a feed, newest first, with pages for the earlier ones.

import {formatField} from '../text.js';
import {Ago, Clock, html, Session} from './basics.js';
import {Pages} from './filters.js';
import {isPending, Pending} from './listing.js';
import {Table, text} from './table.js';

/**
 * @typedef {{id: string, type: string, name: string, atMillis: number, time?: string} & Record<string, any>} FeedEvent
 *
 * @typedef {object} Feed
 * @property {string} of its path
 * @property {Query} [query]
 * @property {string[]} [prefixes] the prefixes of names to read, of which none begins with another
 * @property {(event: FeedEvent) => boolean} [keeps] a filter that the API lacks
 *
 * @typedef {object} EventPage
 * @property {FeedEvent[]} events
 * @property {boolean} truncated whether older events than these have been discarded
 * @property {number} [now] the cluster time; unknown for a data group
 * @property {string} [cursor] the first event of the next page
 * @property {Query} [query] the address's query when the page was read
 */

/**
 * Reads backwards until it has found this many events, or all that the node retains.
 * @param {Feed} feed
 * @param {number} wanted
 * @param {Read} read
 * @returns {Promise<EventPage>}
 */
export async function findEvents({of, query, keeps = () => true}, wanted, read) {
  const events = [];
  let until = query?.until || 'newest';
  let page;
  do {
    page = await read(of, {...query, until});
    events.push(...page.events.filter(keeps).reverse());
    until = page.earlier;
  } while (until && events.length < wanted);
  return {events, truncated: page.truncated === true, now: page.nowMillis};
}

/** @param {FeedEvent} one @param {FeedEvent} other */
const newestFirst = (one, other) => other.id.localeCompare(one.id, 'en', {numeric: true});

/**
 * Reads the page that the address specifies.
 * @param {Feed} feed
 * @param {number} rows
 * @param {Place} place
 * @param {Read} read
 * @returns {Promise<EventPage>}
 */
export async function readEvents({prefixes = [''], ...feed}, rows, {query}, read) {
  const parts = await Promise.all(
    prefixes.map(prefix => findEvents({...feed, query: {...feed.query, prefix, until: query.cursor}}, rows + 1, read)),
  );
  const events = parts.flatMap(part => part.events).sort(newestFirst);
  return {
    events: events.slice(0, rows),
    cursor: events[rows]?.id,
    truncated: events.length <= rows && parts.some(part => part.truncated),
    now: parts[0].now,
    query,
  };
}

/**
 * When an event occurred. One that was logged before an upgrade had finished has at most an age.
 * @param {{of: FeedEvent, now?: number}} props
 */
export const EventTime = ({of, now}) =>
  of.time ? html`<${Clock} at=${of.time} />` : now !== undefined && html`<${Ago} of=${now - of.atMillis} />`;

const COMMON_FIELDS = ['id', 'type', 'name', 'atMillis', 'time'];

/** @param {[string, any]} field */
const detail = ([name, value]) =>
  name === 'session' ? html`session <${Session} of=${value} />` : formatField([name, value]);

/** @param {FeedEvent} event */
const details = event =>
  Object.entries(event)
    .filter(([name, value]) => !COMMON_FIELDS.includes(name) && value !== '')
    .map((field, index) => html`${index > 0 && ', '}${detail(field)}`);

/** @param {FeedEvent} event */
const subject = ({type, name}) => (type.startsWith('session.') ? html`<${Session} of=${name} />` : name);

const TYPE = text('Event', (/** @type {FeedEvent} */ {type}) => html`<span class="figure">${type}</span>`);
const NAME = text('Name', subject);
const DETAILS = text('Details', details);

/** The columns in which a search looks. */
export const SEARCHED_COLUMNS = [TYPE, NAME, DETAILS];

/**
 * Shows the result of readEvents.
 * @param {{page: EventPage, named?: boolean, none?: string}} props `named` adds a Name column
 */
export function EventList({page, named, none = 'No events.'}) {
  const time = text('Time', (/** @type {FeedEvent} */ event) => EventTime({of: event, now: page.now}));
  return html`
    <${Pending} page=${page} />
    <${Table} fixed rows=${page.events} columns=${[TYPE, time, named && NAME, DETAILS]}
      none=${!isPending(page) && none} />
    ${page.truncated && html`<p class="muted">This node has discarded older events.</p>`}
    <${Pages} cursor=${page.cursor} />`;
}
