// The session list, and one session with everything it owns.

import {ApiError, call, path} from '../api.js';
import {hasRole} from '../state.js';
import {counted, duration, formatField, shortId, words} from '../text.js';
import {Countdown, Facts, html, Link, muted, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {EventList, EventTime, readEvents} from '../parts/event-list.js';
import {listing} from '../parts/listing.js';
import {Owner} from '../parts/owners.js';
import {count, left, List, names, session, text} from '../parts/table.js';

const EVENT_ROWS = 50;

const list = listing({
  kind: 'session',
  query: {remaining: true},
  none: 'No sessions.',
  columns: [
    text('Name', one => one.name || muted(one.implicit ? 'implicit' : 'no name')),
    session,
    text('Metadata', one =>
      Object.entries(one.metadata ?? {})
        .map(pair => pair.join(' '))
        .join(', '),
    ),
    count('Locks', one => one.counts.holds),
    count('Waits', ({counts}) => counts.waits + counts.permitWaits + counts.candidacies),
    text(
      'Time to live',
      one => duration(one.ttlMillis),
      one => one.ttlMillis,
    ),
    left('Expires in', 'remainingMillis'),
  ],
});

/** A session's resources: field, title, list page, and name field. */
const PARTS = [
  ['holds', 'Locks', 'locks', 'lock'],
  ['waits', 'Waits for locks', 'locks', 'lock'],
  ['permits', 'Permits', 'semaphores', 'semaphore'],
  ['permitWaits', 'Waits for permits', 'semaphores', 'semaphore'],
  ['leads', 'Leaderships', 'elections', 'election'],
  ['candidacies', 'Candidacies', 'elections', 'election'],
  ['memberships', 'Memberships', 'groups', 'group'],
];

/** @returns {Question} */
const end = ({session, name, counts}) => ({
  title: 'End the session',
  text:
    `It loses ${counted(counts.holds, 'lock')} and everything else that it holds or waits for when it ends. ` +
    'Its client finds out on its next request.',
  affects: [html`<${Owner} owner=${name} session=${session} />`],
  name: name || shortId(session),
  verb: 'End session',
  danger: true,
  next: () => ['sessions'],
  run: async () => {
    await call('DELETE', path`/sessions/${session}`);
    return `${name || session} was ended.`;
  },
});

/** @param {unknown} error @returns {undefined} if the session has ended */
function ifEnded(error) {
  if (!(error instanceof ApiError && error.code === 'session-gone')) {
    throw error;
  }
}

function Ended({past}) {
  const last = past?.events.find(({type}) => type === 'session.ended');
  return html`<p class="lead">${
    last
      ? html`This session ended ${last.time && 'at '}<${EventTime} of=${last} now=${past.now} />
          ${' '}(${words(last.cause)}).`
      : `This session has ended${past?.events.length > 0 ? '' : ', or never existed'}.`
  }${!past && ' Its events are shown to keys that may see all sessions.'}</p>`;
}

/** One kind of a session's resources. */
function Resources({of, session, part: [field, title, list, name]}) {
  const details = row =>
    Object.entries(row)
      .filter(([key, value]) => key !== name && value !== '')
      .map(formatField)
      .join(', ');
  const columns = [
    names('Name', list, name),
    text('Details', details),
    field === 'waits' && text('', one => html`<${Link} to=${['waits', one.ticket]}>Why?<//>`),
  ];
  const rest =
    field === 'holds'
      ? html`<${Link} to=${[list]} query=${{session: session.session}}>Show all<//>`
      : html`<${Link} to=${[list]}>Show all ${list}<//>`;
  return html`<${List} title=${title} get=${of} rows=${session[field]} total=${session.counts[field]} rest=${rest}
    id=${one => JSON.stringify(one)} columns=${columns} />`;
}

function Open({session}) {
  const of = path`/sessions/${session.session}`;
  const parts = PARTS.filter(([field]) => session[field].length > 0);
  return html`
    <p class="lead">${
      session.remainingMillis === undefined
        ? html`Expires ${duration(session.ttlMillis)} after its last keepalive; only the leader knows when that was.`
        : html`Expires in <strong><${Countdown} of=${session.remainingMillis} /></strong> unless it is kept alive.`
    }</p>
    <${Panel} title="Session" get=${of}>
      <${Facts} of=${[
        ['Id', html`<code>${session.session}</code>`],
        ['Time to live', duration(session.ttlMillis)],
        ['Lock-delay', session.lockDelayMillis > 0 && duration(session.lockDelayMillis)],
        ...Object.entries(session.metadata ?? {}),
      ]} /><//>
    ${parts.length === 0 && html`<p class="none">No holds or waits.</p>`}
    ${parts.map(part => html`<${Resources} key=${part[0]} of=${of} session=${session} part=${part} />`)}`;
}

/** @type {Page} */
const one = {
  title: ({names: [id]}, data) => data?.session?.name || `Session ${shortId(id)}`,
  load: async (place, read) => {
    const of = path`/sessions/${place.names[0]}`;
    return {
      of,
      session: await read(of, {remaining: true}).catch(ifEnded),
      past: await readEvents({of: `${of}/events`}, EVENT_ROWS, place, read).catch(ifEnded),
    };
  },
  toolbar: ({session}) => session && hasRole('writer', 'session') && html`<${Action} action=${end(session)} />`,
  view: ({of, session, past}) => html`
    ${session ? html`<${Open} session=${session} />` : html`<${Ended} past=${past} />`}
    ${
      past &&
      html`<${Panel} title="Events" get=${`${of}/events`} query=${{until: 'newest'}}>
        <${EventList} page=${past} named /><//>`
    }`,
};

export const sessions = [list, one];
