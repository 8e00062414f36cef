// Semaphores, elections and groups: list and detail pages.

import {path} from '../api.js';
import {counted, number} from '../text.js';
import {html, muted} from '../parts/basics.js';
import {Pages} from '../parts/filters.js';
import {listing, showMore} from '../parts/listing.js';
import {Owner, ownerName} from '../parts/owners.js';
import {age, count, left, List, names, session, text} from '../parts/table.js';

const rowId = row => row.ticket ?? `${row.session} ${row.owner ?? row.member ?? row.candidate}`;

/**
 * A detail page: a summary, and tables of holders and waiters.
 * @param {string} list
 * @param {(one: any) => any} summary
 * @param {(one: any) => [string, any[], number, Column[]][]} tables the title, rows, total and columns of each
 * @returns {Page}
 */
const one = (list, summary, tables) => ({
  title: ({names: [name]}) => name,
  load: ({names: [name], query: {limit}}, read) => read(path`/${list}/${name}`, {limit}),
  view: (data, {names: [name], query: {limit}}) => html`<p class="lead">${summary(data)}</p>
    ${tables(data).map(
      ([title, rows, total, columns]) => html`<${List} key=${title} title=${title} get=${path`/${list}/${name}`}
        query=${{limit}} rows=${rows} total=${total} rest=${showMore(rows, total)} id=${rowId} none="None."
        columns=${columns} />`,
    )}`,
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
  ({available, permits, drained}) =>
    `${available} of ${permits} permits are available${drained ? ', but it is drained and grants none' : ''}.`,
  ({holders = [], holderCount, waiters = [], waiterCount}) => [
    [
      'Holders',
      holders,
      holderCount,
      [
        text('Owner', 'owner'),
        session,
        text('Token', 'token'),
        count('Permits', 'permits'),
        age('Held for', 'heldMillis'),
        left('Lease left', 'leaseRemainingMillis'),
      ],
    ],
    ['Queue', waiters, waiterCount, [text('Owner', 'owner'), count('Permits', 'permits'), ...waiting]],
  ],
);

const electionsList = listing({
  kind: 'election',
  columns: [
    names('Election', 'elections', 'election'),
    text('Leader', ({leader}) => (leader ? Owner({owner: leader.candidate, session: leader.session}) : muted('none'))),
    age('Leader for', ({leader}) => leader?.leadingMillis),
    text('Value', ({leader}) => leader?.value),
    count('Candidates', 'candidateCount'),
  ],
});

const electionsOne = one(
  'elections',
  ({leader}) => (leader ? `${ownerName(leader.candidate, leader.session)} leads.` : 'No leader.'),
  ({leader, candidates = [], candidateCount}) => [
    [
      'Leader',
      leader ? [leader] : [],
      leader ? 1 : 0,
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
      candidateCount,
      [text('Name', 'candidate'), text('Value', 'value'), count('Priority', 'priority'), ...waiting],
    ],
  ],
);

const groupsList = listing({
  kind: 'group',
  columns: [names('Group', 'groups', 'group'), count('Members', 'memberCount')],
});

const MEMBER_COLUMNS = [text('Member', 'member'), session, text('Value', 'value'), age('Member for', 'memberMillis')];

/** @type {Page} */
const groupsOne = {
  title: ({names: [name]}) => name,
  load: ({names: [name], query: {cursor}}, read) => read(path`/groups/${name}`, {cursor}),
  view: ({members, memberCount, cursor}, {names: [name]}) => html`
    <p class="lead">${counted(memberCount, 'member')}.</p>
    <${List} title="Members${members.length < memberCount ? `: ${members.length} of ${number(memberCount)}` : ''}"
      get=${path`/groups/${name}`} rows=${members} id=${rowId} none="None." columns=${MEMBER_COLUMNS}>
      <${Pages} cursor=${cursor} /><//>`,
};

export const semaphores = [semaphoresList, semaphoresOne];
export const elections = [electionsList, electionsOne];
export const groups = [groupsList, groupsOne];
