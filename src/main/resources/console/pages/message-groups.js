// The largest, the full, the paused and the blocked message groups of a queue.

import {excerpt} from '../text.js';
import {html, Link, Mark} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {marked} from '../parts/marks.js';
import {age, count, left, List, text} from '../parts/table.js';
import {pause, paused, purge, resume} from './controls.js';
import {deliverNow, waitsFor} from './messages.js';
import {editResource} from './settings.js';

const SHOWN_MAX = 10;
const FAILURE_LENGTH = 80;
const LARGEST = {sort: '-ready', limit: SHOWN_MAX};

/** @param {any[]} groups */
const distinct = groups => [...new Map(groups.map(one => [one.group, one])).values()];

/** @param {any} group */
const condition = group =>
  [group.full && 'full', paused(group) && `${paused(group)} paused`].filter(Boolean).join(', ');

/** If `peeks`, each blocked group comes with the message that blocks it. @param {string} of @param {any} stats @param {boolean} peeks @param {Read} read */
export async function readGroups(of, stats, peeks, read) {
  const list = async (expected, query) => (expected > 0 ? (await read(`${of}/groups`, query)).groups : []);
  const [largest, full, stopped, first] = await Promise.all([
    list(stats.groups, LARGEST),
    list(stats.fullGroups, {full: true, limit: SHOWN_MAX}),
    list(stats.pausedGroups, {paused: true}),
    list(stats.blockedGroups, {}),
  ]);
  const blocked = distinct([...largest, ...first])
    .filter(
      one =>
        one.blocked &&
        one.delayed > 0 &&
        one.inFlight === 0 &&
        !['group-rate', 'group-paused'].includes(one.waitReason),
    )
    .slice(0, SHOWN_MAX);
  return {
    notable: distinct([...largest, ...full, ...stopped]),
    blocked: await Promise.all(
      blocked.map(async one => ({
        ...one,
        head: peeks
          ? (await read(`${of}/messages`, {group: one.group, state: 'delayed', limit: 1})).messages[0]
          : undefined,
      })),
    ),
  };
}

/** @param {{of: string, settings: any, groups: {notable?: any[], blocked?: any[], problem?: string}, reads: boolean, operates: boolean}} props */
export function MessageGroups({of, settings, groups: {notable = [], blocked = [], problem}, reads, operates}) {
  const {queue} = settings;
  const name = text('Group', ({group}) =>
    reads ? html`<${Link} to=${['queues', queue]} query=${{group}}>${group}<//>` : group,
  );
  const state = text('State', one =>
    marked(
      condition(one) && html`<${Mark} kind=${one.full ? 'warn' : 'off'}>${condition(one)}<//>`,
      {kind: 'queue', name: queue, group: one.group},
      ['message-group-full', 'queue-paused'],
    ),
  );
  return html`
  ${
    (notable.length > 0 || problem) &&
    html`<${List} title="Largest, full and paused message groups" get=${`${of}/groups`} query=${LARGEST} rows=${notable} id=${one => one.group} none=${problem}
    side=${reads && html`<${Action} action=${editResource('queue', settings, ['groupMessagesMax', 'groupRate'])}>Limit each group<//>`} columns=${[
      name,
      state,
      count('Ready', 'ready'),
      count('In flight', 'inFlight'),
      count('Delayed', 'delayed'),
      count('Dead', 'dead'),
      age('Oldest ready', one => one.oldestMillis || undefined),
      text('Waits for', one => one.ready > 0 && waitsFor(one)),
      text(
        '',
        one =>
          operates &&
          html`<span class="acts">
    <${Action} action=${paused(one) ? resume(queue, one.group) : pause(settings, one.group)} /><${Action} action=${purge(queue, one.group, one.ready === 0 && one.dead > 0 ? 'dead' : 'ready')} /></span>`,
      ),
    ]} />`
  }
  ${
    blocked.length > 0 &&
    html`<${List} title="Message groups blocked by a failed or delayed message" get=${`${of}/groups`} rows=${blocked} id=${one => one.group} columns=${[
      name,
      state,
      count('Ready', 'ready'),
      count('Delayed', 'delayed'),
      age('Blocking message', one => one.head?.ageMillis),
      left('Next attempt in', one => one.head?.remainingMillis),
      text('Last failure', one => excerpt(one.head?.failure ?? '', FAILURE_LENGTH)),
      text('', one => one.head && html`<${Action} action=${deliverNow(of, one.head.id)} />`),
    ]} />`
  }`;
}
