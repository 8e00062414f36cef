// The lock list, and one lock: holders, waiters, token check, events.

import {path} from '../api.js';
import {app, hasRole} from '../state.js';
import {number} from '../text.js';
import {Countdown, html, Link, Mark, muted, Panel} from '../parts/basics.js';
import {EventList, readEvents} from '../parts/event-list.js';
import {FilterBox, FilterField} from '../parts/filters.js';
import {listing, showMore} from '../parts/listing.js';
import {Owner, ownerName} from '../parts/owners.js';
import {age, count, left, List, names, session, text} from '../parts/table.js';
import {ForceRelease, HoldActions, RequestRelease} from './hold-actions.js';
import {checkToken, TokenPanel} from './token-check.js';

const MODES = {S: 'shared', U: 'update', X: 'exclusive'};
const EVENT_ROWS = 30;

const Mode = ({mode}) => mode && html`<span class="figure">${MODES[mode] ?? mode}</span>`;

const firstHolder = ({lock, holders: [one], holderCount}) =>
  one
    ? html`<${Owner} ...${one} />
        ${holderCount > 1 && html` <${Link} to=${['locks', lock]}>and ${number(holderCount - 1)} more<//>`}`
    : muted('in lock-delay');

/** One of several holders is force-released on the page of the lock. */
const rowActions = ({lock, holders}) =>
  holders.length > 0 && html`<${HoldActions} lock=${lock} holder=${holders.length === 1 && holders[0]} />`;

const list = listing({
  kind: 'lock',
  none: 'No locks are held.',
  filters: () => html`
    <${FilterField} id="owner" label="Exact owner" size=${10} />
    ${app.place.query.session !== undefined && html`<${FilterField} id="session" label="Session" />`}
    <${FilterField} id="heldLongerThan" label="Held longer than" size=${6} example="5m" />
    <${FilterBox} id="contended" label="Has waiters" />`,
  columns: [
    names('Lock', 'locks', 'lock'),
    text('Mode', Mode),
    text('Owner', firstHolder, ({holders}) => holders.map(one => `${one.owner} ${one.session}`).join(' ')),
    age('Held for', ({holders: [one]}) => one?.heldMillis),
    left('Lease left', ({holders: [one]}) => one?.leaseRemainingMillis),
    count('Waiting', 'waiterCount'),
    text('Comment', ({holders: [one]}) => one?.comment),
    text('', rowActions),
  ],
});

function summary({state, holders: [first], holderCount, waiterCount, delayRemainingMillis}) {
  if (state === 'HELD') {
    const who =
      holderCount > 1 ? `${number(holderCount)} owners share` : `${ownerName(first.owner, first.session)} holds`;
    return `${who} this lock; ${waiterCount ? number(waiterCount) : 'none'} waiting.`;
  }
  return state === 'DELAYED'
    ? html`This lock is not held. Its lock-delay ends in <${Countdown} of=${delayRemainingMillis} />.`
    : 'This lock is free.';
}

const comment = ({comment: given, revoke}) =>
  revoke ? html`${given} <${Mark} kind="warn">release requested: ${revoke.reason}<//>` : given;

/** @param {string} lock */
const holderColumns = lock => [
  text('Owner', 'owner'),
  session,
  text('Mode', Mode),
  text('Token', one => html`<code>${one.token}</code>`),
  age('Held for', 'heldMillis'),
  left('Lease left', 'leaseRemainingMillis'),
  text('Comment', comment),
  text('', holder => ForceRelease({lock, holder})),
];

const WAITER_COLUMNS = [
  text('Owner', 'owner'),
  count('Position', 'position'),
  session,
  text('Mode', Mode),
  age('Waiting for', 'waitingMillis'),
  left('Times out in', 'remainingMillis'),
  text('Comment', 'comment'),
  text('', one => hasRole('reader', 'lock') && html`<${Link} to=${['waits', one.ticket]}>Why?<//>`),
];

/** @param {string} lock */
const feedOf = lock => ({
  of: '/events',
  query: {limit: 500},
  prefixes: [lock],
  keeps: event => event.name === lock && /^(lock\.|deadlock)/.test(event.type),
});

/** @type {Page} */
const one = {
  title: ({names}) => names[0],

  load: async (place, read) => {
    const [name] = place.names;
    const {token, limit} = place.query;
    return {
      lock: await read(path`/locks/${name}`, {limit}),
      check: token && (await checkToken(name, token, read)),
      past: hasRole('reader', 'event', name) && (await readEvents(feedOf(name), EVENT_ROWS, place, read)),
    };
  },

  view: ({lock, check, past}, {query: {limit}}) => {
    const {lock: name, holders, holderCount, waiters = [], waiterCount} = lock;
    const source = {get: path`/locks/${name}`, query: {limit}};
    return html`
    <p class="lead">${summary(lock)}</p>
    <${List} title="Holders" ...${source} rows=${holders} total=${holderCount} rest=${showMore(holders, holderCount)}
      side=${holders.length > 0 && html`<span class="acts"><${RequestRelease} lock=${name} /></span>`}
      id=${one => one.session + one.owner} none="None." columns=${holderColumns(name)} />
    <${List} title="Queue" ...${source} rows=${waiters} total=${waiterCount} rest=${showMore(waiters, waiterCount)}
      id=${one => one.ticket} none="No waiters." columns=${WAITER_COLUMNS} />
    <${TokenPanel} lock=${lock} check=${check} />
    ${
      past &&
      html`<${Panel} title="Events" get="/events" query=${{prefix: name, until: 'newest'}}>
        <${EventList} page=${past} /><//>`
    }`;
  },
};

export const locks = [list, one];
