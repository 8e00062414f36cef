// The message groups of a queue: the largest, the full, the paused and the blocked ones, or all by name.

import {counted, excerpt} from '../text.js';
import {html, Link, Mark, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {FilterBox, Pages} from '../parts/filters.js';
import {marked} from '../parts/marks.js';
import {age, count, left, List, Table, text} from '../parts/table.js';
import {Controls, paused} from './controls.js';
import {deliverNow, waitsFor} from './messages.js';
import {editResource} from './settings.js';

const SHOWN_MAX = 10;
const FAILURE_LENGTH = 80;
const LARGEST = {sort: '-messages', limit: SHOWN_MAX};

/** @param {any[]} groups */
const distinct = groups => [...new Map(groups.map(one => [one.group, one])).values()];

/** @param {any} group */
const condition = group =>
  [group.full && 'full', paused(group) && `${paused(group)} paused`].filter(Boolean).join(', ');

/** @param {any} group */
const isBlockedByDelay = ({blocked, delayed, inFlight, waitReason}) =>
  blocked && delayed > 0 && inFlight === 0 && !['group-rate', 'group-paused'].includes(waitReason);

/**
 * If `peeks`, each blocked group comes with the message that blocks it.
 * @param {string} of
 * @param {any} stats
 * @param {Query} query of the page
 * @param {boolean} peeks
 * @param {Read} read
 */
export async function readGroups(of, stats, {allGroups, groupCursor}, peeks, read) {
  const list = async (expected, query) => (expected > 0 ? (await read(`${of}/groups`, query)).groups : []);
  const [largest, full, stopped, first, byName] = await Promise.all([
    list(stats.groups + stats.dead, LARGEST).catch(error =>
      error.code === 'upgrade-unfinished' ? list(1, {...LARGEST, sort: '-ready'}) : Promise.reject(error),
    ),
    list(stats.fullGroups, {full: true, limit: SHOWN_MAX}),
    list(stats.pausedGroups, {paused: true}),
    list(stats.blockedGroups, {}),
    allGroups === 'true' && read(`${of}/groups`, {cursor: groupCursor}),
  ]);
  const blocked = distinct([...largest, ...first, ...(byName.groups ?? [])]).filter(isBlockedByDelay);
  const head = async ({group}) => (await read(`${of}/messages`, {group, state: 'delayed', limit: 1})).messages[0];
  return {
    rows: byName.groups ?? distinct([...largest, ...full, ...stopped]),
    cursor: byName.cursor,
    byName: Boolean(byName),
    partial: largest.length === SHOWN_MAX || stopped.length < stats.pausedGroups,
    blocked: await Promise.all(
      blocked.slice(0, SHOWN_MAX).map(async one => ({...one, head: peeks ? await head(one) : undefined})),
    ),
    moreBlocked: blocked.length > SHOWN_MAX || (blocked.length > 0 && first.length < stats.groups),
  };
}

/** @param {string} queue @param {boolean} reads */
const groupColumns = (queue, reads) => [
  text('Group', ({group}) => (reads ? html`<${Link} to=${['queues', queue]} query=${{group}}>${group}<//>` : group)),
  text('State', one =>
    marked(
      condition(one) && html`<${Mark} kind=${one.full ? 'warn' : 'off'}>${condition(one)}<//>`,
      {kind: 'queue', name: queue, group: one.group},
      ['message-group-full', 'queue-paused'],
    ),
  ),
];

/** @param {{of: string, settings: any, groups: any, reads: boolean, operates: boolean}} props */
export function MessageGroups({of, settings, groups, reads, operates}) {
  const {rows = [], cursor, byName, partial, problem} = groups;
  const columns = [
    ...groupColumns(settings.queue, reads),
    count('Ready', 'ready'),
    count('In flight', 'inFlight'),
    count('Delayed', 'delayed'),
    count('Dead', 'dead'),
    age('Oldest ready', one => one.oldestMillis || undefined),
    text('Waits for', one => one.ready > 0 && waitsFor(one)),
    text('', one => operates && html`<span class="acts"><${Controls} settings=${settings} stats=${one} /></span>`),
  ];
  const limit = editResource('queue', settings, ['groupMessagesMax', 'groupRate']);
  return (
    (rows.length > 0 || byName || problem) &&
    html`<${Panel} title=${byName ? 'Message groups' : 'Largest, full and paused message groups'} get=${`${of}/groups`}
      query=${byName ? {} : LARGEST} side=${reads && html`<${Action} action=${limit}>Limit each group<//>`}>
      ${
        (partial || byName) &&
        html`<div class="filters">${!byName && `Showing ${counted(rows.length, 'group')}; there may be more.`}
          <${FilterBox} id="allGroups" label="All groups, by name" /></div>`
      }
      <${Table} rows=${rows} id=${one => one.group} none=${problem ?? 'No groups.'} columns=${columns} />
      ${byName && html`<${Pages} id="groupCursor" cursor=${cursor} />`}<//>`
  );
}

/** @param {{of: string, queue: string, groups: any, reads: boolean}} props */
export function BlockedGroups({of, queue, groups: {blocked = [], moreBlocked}, reads}) {
  const columns = [
    ...groupColumns(queue, reads),
    count('Ready', 'ready'),
    count('Delayed', 'delayed'),
    age('Blocking message', one => one.head?.ageMillis),
    left('Next attempt in', one => one.head?.remainingMillis),
    text('Last failure', one => excerpt(one.head?.failure ?? '', FAILURE_LENGTH)),
    text('', one => one.head && html`<${Action} action=${deliverNow(of, one.head.id)} />`),
  ];
  const more =
    moreBlocked &&
    html`<span>There may be more: <${Link} to=${['queues', queue]}
    query=${{allGroups: true}}>all groups<//></span>`;
  return (
    blocked.length > 0 &&
    html`<${List} title="Message groups blocked by a failed or delayed message" get=${`${of}/groups`} side=${more}
      rows=${blocked} id=${one => one.group} columns=${columns} />`
  );
}
