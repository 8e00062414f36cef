// Semaphores, elections and groups: list and detail pages.

import {path} from '../api.js';
import {html, muted} from '../parts/basics.js';
import {listing} from '../parts/listing.js';
import {age, count, left, List, names, session, text} from '../parts/table.js';

/**
 * A detail page: a summary, and tables of holders and waiters.
 * @param {string} list
 * @param {(one: any) => any} summary
 * @param {(one: any) => [string, any[], Column[]][]} tables
 * @returns {Page}
 */
const one = (list, summary, tables) => ({
  title: ({names: [name]}) => name,
  load: ({names: [name]}, read) => read(path`/${list}/${name}`),
  view: (data, {names: [name]}) => html`<p class="lead">${summary(data)}</p>
    ${tables(data).map(([title, rows, columns]) => html`<${List} key=${title} title=${title} get=${path`/${list}/${name}`} rows=${rows} id=${row => row.ticket ?? `${row.session} ${row.owner ?? row.member ?? row.candidate}`} none="None." columns=${columns} />`)}`,
});

const waiting = [
  count('Position', 'position'),
  session,
  age('Waiting for', 'waitingMillis'),
  left('Times out in', 'remainingMillis'),
];

const semaphoresList = listing({
  kind: 'semaphore',
  columns: [
    names('Semaphore', 'semaphores', 'semaphore'),
    count('Permits', 'permits'),
    count('Available', 'available'),
    count('Holders', 'holderCount'),
    count('Waiting', 'waiterCount'),
    text('State', row => (row.drained ? 'drained' : muted('open'))),
  ],
});

const semaphoresOne = one(
  'semaphores',
  data =>
    `${data.available} of ${data.permits} permits are available${data.drained ? ', but it is drained and grants none' : ''}.`,
  ({holders = [], waiters = []}) => [
    [
      'Holders',
      holders,
      [
        text('Owner', 'owner'),
        session,
        text('Token', 'token'),
        count('Permits', 'permits'),
        age('Held for', 'heldMillis'),
        left('Lease left', 'leaseRemainingMillis'),
      ],
    ],
    ['Queue', waiters, [text('Owner', 'owner'), count('Permits', 'permits'), ...waiting]],
  ],
);

const electionsList = listing({
  kind: 'election',
  columns: [
    names('Election', 'elections', 'election'),
    text('Leader', ({leader}) => leader?.candidate ?? muted('none')),
    age('Leader for', ({leader}) => leader?.leadingMillis),
    text('Value', ({leader}) => leader?.value),
    count('Candidates', 'candidateCount'),
  ],
});

const electionsOne = one(
  'elections',
  ({leader}) => (leader ? `${leader.candidate} leads.` : 'No leader.'),
  ({leader, candidates = []}) => [
    [
      'Leader',
      leader ? [leader] : [],
      [
        text('Name', 'candidate'),
        session,
        text('Term', 'term'),
        text('Value', 'value'),
        age('Leader for', 'leadingMillis'),
      ],
    ],
    [
      'Candidates',
      candidates,
      [text('Name', 'candidate'), text('Value', 'value'), count('Priority', 'priority'), ...waiting],
    ],
  ],
);

const groupsList = listing({
  kind: 'group',
  columns: [names('Group', 'groups', 'group'), count('Members', 'memberCount')],
});

const groupsOne = one(
  'groups',
  ({memberCount}) => `${memberCount} ${memberCount === 1 ? 'member' : 'members'}.`,
  ({members}) => [
    [
      'Members',
      members,
      [text('Member', 'member'), session, text('Value', 'value'), age('Member for', 'memberMillis')],
    ],
  ],
);

export const semaphores = [semaphoresList, semaphoresOne];
export const elections = [electionsList, electionsOne];
export const groups = [groupsList, groupsOne];
