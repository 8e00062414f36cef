// The lock list, and one lock: holders, waiters, token check, events.

import {call, path} from '../api.js';
import {app, hasRole} from '../state.js';
import {counted, words} from '../text.js';
import {Age, Ago, Countdown, html, Link, Mark, muted, Panel, Session} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {filter, FilterBox, FilterField} from '../parts/filters.js';
import {listing} from '../parts/listing.js';
import {age, count, left, List, names, session, text} from '../parts/table.js';
import {eventColumns, follow} from './events.js';

const MODES = {S: 'shared', U: 'update', X: 'exclusive'};

export const Mode = ({mode}) => mode && html`<span class="figure">${MODES[mode] ?? mode}</span>`;

/** @returns {Question} */
const requestRelease = lock => ({
  title: 'Request lock release',
  text: `The holders of ${lock} see your request, and release the lock when they can.`,
  fields: [
    {id: 'reason', label: 'Reason', required: true},
    {id: 'grace', label: 'Grace period', value: '1m', required: true},
  ],
  verb: 'Send request',
  run: async body =>
    `Release requested from ${counted((await call('POST', path`/locks/${lock}/revoke-request`, {body})).holders, 'holder')} of ${lock}.`,
});

/** Affects only the holders at the time the dialog was opened. @returns {Question} */
const forceRelease = (lock, token) => ({
  title: 'Force-release the lock',
  text: 'Its holders lose it immediately, but may still be working. Only a resource that checks fencing tokens is safe from them.',
  name: lock,
  fields: [{id: 'reason', label: 'Reason', required: true}],
  verb: 'Release now',
  danger: true,
  run: async ({reason}) => {
    const {holders} = await call('POST', path`/locks/${lock}/force-release`, {
      body: {reason, token, by: app.me?.principal ?? 'console'},
    });
    return `${lock} was force-released from ${counted(holders, 'holder')}.`;
  },
});

/** The actions that the key permits. */
export const HoldActions = ({lock, token, named}) => html`<span class="acts">
  ${hasRole('writer', 'lock', lock) && html`<${Action} action=${requestRelease(lock)}>Request release${named ? ` of ${lock}` : ''}<//>`}
  ${hasRole('operator', 'lock', lock) && html`<${Action} action=${forceRelease(lock, token)}>Force release${named ? ` of ${lock}` : ''}<//>`}</span>`;

const list = listing({
  kind: 'lock',
  none: 'No locks are held.',
  filters: () => html`
    <${FilterField} id="owner" label="Exact owner" size=${10} />
    <${FilterField} id="heldLongerThan" label="Held longer than" size=${6} example="5m" />
    <${FilterBox} id="contended" label="Has waiters" />`,
  columns: [
    names('Lock', 'locks', 'lock'),
    text('Mode', Mode),
    text(
      'Owner',
      ({holders: [one, ...more]}) =>
        one
          ? html`${one.owner} <${Session} of=${one.session} /> ${more.length > 0 && muted(`and ${more.length} more`)}`
          : muted('in lock-delay'),
      ({holders}) => holders.map(one => `${one.owner} ${one.session}`).join(' '),
    ),
    age('Held for', ({holders: [one]}) => one?.heldMillis),
    left('Lease left', ({holders: [one]}) => one?.leaseRemainingMillis),
    count('Waiting', 'waiterCount'),
    text('Comment', ({holders: [one]}) => one?.comment),
    text('', ({lock, token, holders}) => holders.length > 0 && html`<${HoldActions} lock=${lock} token=${token} />`),
  ],
});

const ENDS = ['lock.lost', 'lock.released'];

/** Whether a resource would still accept the token, and if not, why. */
function Verdict({fence, events, now, forced}) {
  const {token, valid, asked, holders} = fence;
  const holder = holders[0];
  const present = holder
    ? html`${holder.owner} has held the lock, with token <code>${token}</code>, for <${Age} of=${holder.heldMillis} />.`
    : 'The lock is not held now.';
  if (valid) {
    return html`<p class="lead"><${Mark} kind="good">Yes.<//> Token <code>${asked}</code> is the current one:
      ${' '}${holder.owner} has held the lock for <${Age} of=${holder.heldMillis} />.</p>`;
  }
  const end = events.find(event => ENDS.includes(event.type) && event.token === asked);
  const force = forced.find(one => one.token === asked);
  /** @type {any} */
  let why = 'This node no longer has the event that ended its hold.';
  if (force) {
    why = html`It was force-released from ${force.holder.owner} <${Ago} of=${force.agoMillis} />${force.by && ` by ${force.by}`}: “${force.reason}”.`;
  } else if (end) {
    why = html`${end.owner} ${end.type === 'lock.lost' ? `lost it (${words(end.cause)})` : 'released it'} ${now !== undefined && html`<${Ago} of=${now - end.atMillis} />`}.`;
  } else if (token && BigInt(asked) > BigInt(token)) {
    why = 'It is newer than the current one, so it was not issued for this lock.';
  }
  return html`<p class="lead"><${Mark} kind="bad">No.<//> Token <code>${asked}</code> is not valid. ${why} ${present}</p>`;
}

/** @type {Page} */
const one = {
  title: ({names}) => names[0],

  load: async ({names: [name], query: {token}}, read) => {
    const lock = await read(path`/locks/${name}`);
    const isOwn = event => event.name === name && /^(lock\.|deadlock)/.test(event.type);
    const {events, now} = hasRole('reader', 'event', name)
      ? await follow('/events', {prefix: name, limit: 500}, read, {isOwn})
      : {events: [], now: undefined};
    const asked = /^\d+$/.test(token ?? '') ? token : '';
    const fence = asked && {...(await read(path`/locks/${name}/fence`, {token: asked})), asked};
    const forced =
      fence && !fence.valid && hasRole('operator', 'lock') ? (await read('/force-releases')).forcedReleases : [];
    return {lock, events, now, fence, forced: forced.filter(one => one.lock === lock.lock)};
  },

  view: ({lock, events, now, fence, forced}) => {
    const {lock: name, state, holders, waiterCount, waiters = []} = lock;
    return html`
    <p class="lead">${
      state === 'HELD'
        ? `${holders.map(one => one.owner).join(', ')} ${holders.length === 1 ? 'holds' : 'share'} this lock; ${waiterCount || 'none'} waiting.`
        : state === 'DELAYED'
          ? html`This lock is not held. Its lock-delay ends in <${Countdown} of=${lock.delayRemainingMillis} />.`
          : 'This lock is free.'
    }</p>
    <${List} title="Holders" get=${path`/locks/${name}`} side=${state === 'HELD' && html`<${HoldActions} lock=${name} token=${lock.token} />`} rows=${holders} id=${one => one.session + one.owner} none="None." columns=${[
      text('Owner', 'owner'),
      session,
      text('Mode', Mode),
      text('Token', one => html`<code>${one.token}</code>`),
      age('Held for', 'heldMillis'),
      left('Lease left', 'leaseRemainingMillis'),
      text(
        'Comment',
        one =>
          html`${one.comment} ${one.revoke && html`<${Mark} kind="warn">release requested: ${one.revoke.reason}<//>`}`,
      ),
    ]} />
    <${List} title="Queue" get=${path`/locks/${name}`} rows=${waiters} id=${one => one.ticket} none="No waiters." columns=${[
      text('Owner', 'owner'),
      count('Position', 'position'),
      session,
      text('Mode', Mode),
      age('Waiting for', 'waitingMillis'),
      left('Times out in', 'remainingMillis'),
      text('Comment', 'comment'),
      text('', one => hasRole('reader', 'lock') && html`<${Link} to=${['waits', one.ticket]}>Why?<//>`),
    ]} />
    <${Panel} title="Is a token still valid?" get=${path`/locks/${name}/fence`} query=${{token: fence?.asked || lock.token || '17'}}>
      <form class="filters" onSubmit=${event => {
        event.preventDefault();
        filter({token: event.target.token.value.trim()});
      }}>
        <label>Fencing token from a log line <input name="token" inputmode="numeric" pattern="[0-9]+" size="12" required autocomplete="off"
          defaultValue=${app.place.query.token || ''} /></label><button>Check</button></form>
      <div aria-live="polite">${fence && html`<${Verdict} fence=${fence} events=${events} now=${now} forced=${forced} />`}</div><//>
    <${List} title="Events" get="/events" query=${{prefix: name, since: 'oldest'}} rows=${events.slice(0, 30)} none="No recent events." columns=${eventColumns(now)} />`;
  },
};

export const locks = [list, one];
