// The session list, and one session with everything it owns.

import {call, path} from '../api.js';
import {hasRole} from '../state.js';
import {counted, duration, formatField, number} from '../text.js';
import {Countdown, Facts, html, Link, muted, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {listing} from '../parts/listing.js';
import {count, left, List, names, session, text} from '../parts/table.js';
import {eventColumns, follow} from './events.js';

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
  text: `Its owner loses ${counted(counts.holds, 'lock')} and everything else listed here, and finds out on its next request.`,
  name: name || session.slice(0, 8),
  verb: 'End session',
  danger: true,
  next: () => ['sessions'],
  run: async () => {
    await call('DELETE', path`/sessions/${session}`);
    return `${name || session} was ended.`;
  },
});

/** @type {Page} */
const one = {
  title: ({names: [id]}, session) => session?.name || `Session ${id.slice(0, 8)}`,
  load: async ({names: [id]}, read) => ({
    ...(await read(path`/sessions/${id}`, {remaining: true})),
    past: await follow(path`/sessions/${id}/events`, {}, read),
  }),
  toolbar: session => hasRole('writer', 'session') && html`<${Action} action=${end(session)} />`,
  view: session => {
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
    ${parts.map(
      ([
        field,
        title,
        list,
        name,
      ]) => html`<${List} title=${session.counts[field] > session[field].length ? `${title}: the first ${session[field].length} of ${number(session.counts[field])}` : title}
      key=${field} get=${of} rows=${session[field]} id=${one => JSON.stringify(one)} columns=${[
        names('Name', list, name),
        text('Details', one =>
          Object.entries(one)
            .filter(pair => pair[0] !== name)
            .map(formatField)
            .join(', '),
        ),
        field === 'waits' && text('', one => html`<${Link} to=${['waits', one.ticket]}>Why?<//>`),
      ]} />`,
    )}
    <${List} title="Events" get=${`${of}/events`} query=${{since: 'oldest'}} rows=${session.past.events}
      none="No recent events." columns=${eventColumns(session.past.now, true)} />`;
  },
};

export const sessions = [list, one];
