// The live event feed. Other pages show the events of one lock or session.

import {ApiError} from '../api.js';
import {hasRole} from '../state.js';
import {formatField} from '../text.js';
import {html, Panel, Session} from '../parts/basics.js';
import {allowedPrefix, filter, FilterField, Filters} from '../parts/filters.js';
import {age, matching, Table, text} from '../parts/table.js';

const KEPT_MAX = 100;
const CLUSTER_TYPES = 'leader.changed,node.failed,node.recovered';

/** The loaded events, newest first; `now` is undefined before the first response. */
let feed = {
  of: '',
  since: 'oldest',
  now: /** @type {number | undefined} */ (undefined),
  events: /** @type {any[]} */ ([]),
};

const isSession = value => /^[0-9a-f]{32}$/.test(value);

/** @param {number} [now] @param {boolean} [named] adds a Name column @returns {Column[]} */
export const eventColumns = (now, named) => [
  text('Event', one => html`<span class="figure">${one.type}</span>`),
  age('Age', one => now && now - one.atMillis),
  text('Name', one => named && (isSession(one.name) ? html`<${Session} of=${one.name} />` : one.name)),
  text('Details', one =>
    Object.entries(one)
      .slice(4)
      .map(
        ([name, value], index) =>
          html`${index > 0 && ', '}${isSession(value) ? html`${name} <${Session} of=${value} />` : formatField([name, value])}`,
      ),
  ),
];

/**
 * Reads a feed from its beginning, and then what is new.
 * @param {string} to
 * @param {Query} query
 * @param {Read} read
 * @param {{isOwn?: (event: any) => boolean, live?: boolean}} [options] `live`: begin with the latest events unless types are selected, and wait for more
 */
export async function follow(to, query, read, {isOwn = () => true, live} = {}) {
  const of = to + JSON.stringify(query);
  if (feed.of !== of) {
    const since =
      live && !query.types
        ? `${Math.max(0, parseInt((await read(to, {group: query.group})).last) - KEPT_MAX)}-0`
        : 'oldest';
    feed = {of, since, now: undefined, events: []};
  }
  try {
    const wait = live && feed.now ? '20s' : '0s';
    const {events, last, nowMillis: now} = await read(to, {...query, since: feed.since, wait}, 40000);
    feed = {of, since: last, now, events: [...events.filter(isOwn).reverse(), ...feed.events].slice(0, KEPT_MAX)};
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 'events-compacted')) {
      throw error;
    }
    feed = {of, since: 'oldest', now: undefined, events: []};
  }
  return feed;
}

/** @type {Page} */
const page = {
  title: () => 'Events',
  pause: 200,
  toolbar: () =>
    hasRole('reader', 'event') &&
    html`<button onClick=${() => filter({types: CLUSTER_TYPES, search: '', prefix: '', group: ''})}>Leader and node changes</button>`,
  load: ({query}, read) =>
    follow(
      '/events',
      {types: query.types, group: query.group, prefix: allowedPrefix('event', query.prefix), limit: KEPT_MAX},
      read,
      {live: true},
    ),
  view: (
    {events, since, now},
    {query},
  ) => html`<${Panel} title="Recent events" get="/events" query=${{...query, search: '', since, wait: '20s'}}>
    <${Filters} kind="event"><${FilterField} id="types" label="Types" /><${FilterField} id="group" label="Raft group" size=${12} /><//>
    <${Table} rows=${matching(events, eventColumns(now, true), query.search)} none="No recent events." columns=${eventColumns(now, true)} /><//>`,
};

export const events = [page];
