// One queue: statistics, history, dead letters, blocked groups and settings.

import {call, path} from '../api.js';
import {CHARTS, readHistory} from '../history.js';
import {hasRole} from '../state.js';
import {bytes, counted, number} from '../text.js';
import {Ago, Countdown, Facts, html, Link, Mark, muted, Panel, Session} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {Action, filled} from '../parts/dialog.js';
import {age, count, left, List, text} from '../parts/table.js';
import {MESSAGE_STATES, Messages, peek, readMessages, sendMessage, waitsFor} from './messages.js';
import {deleteResource, editResource, Settings} from './settings.js';

const BLOCKED_GROUPS_MAX = 10;

/** The paused operations. @param {any} stats */
export const paused = ({sendingPaused, receivingPaused}) => [sendingPaused && 'sending', receivingPaused && 'receiving'].filter(part => part).join(' and ');

/** The queue whose dead messages are being redriven. */
let redriving = '';

/** @returns {Question} */
const redrive = (queue, reason) => ({
  title: 'Redrive dead messages',
  text: 'They become ready again, oldest first, with their attempts reset. Fix the cause of the failures first.',
  fields: [{id: 'reason', label: 'Filter by prefix of reason or last failure', value: reason}, {id: 'group', label: 'Filter by message group'},
    {id: 'perSecond', label: 'Maximum messages per second'}],
  verb: 'Redrive',
  run: async values => {
    await call('POST', path`/queues/${queue}/redrive`, {body: filled(values)});
    redriving = queue;
    return 'Redrive started.';
  },
});

/** @returns {Question} */
const pause = queue => ({
  title: `Pause ${queue}`,
  text: 'Requests are refused until it is resumed. Messages in flight can still be settled.',
  fields: [{id: 'what', label: 'Operations', options: ['receiving', 'sending', 'both']}, {id: 'for', label: 'Duration', hint: 'Such as 10m; empty: until resumed'}],
  verb: 'Pause',
  run: async ({what, for: time}) => {
    await call('POST', path`/queues/${queue}/pause`, {body: {...what !== 'receiving' && {send: true}, ...what !== 'sending' && {receive: true}, ...time && {for: time}}});
    return `${queue} is paused.`;
  },
});

/** @returns {Question} */
const purge = queue => ({
  title: 'Purge messages',
  text: 'This cannot be undone.',
  fields: [{id: 'state', label: 'State', options: ['dead', 'delayed', 'ready', 'all but those in flight']}],
  name: queue,
  verb: 'Purge',
  danger: true,
  run: async ({state}) => {
    const {purged, more} = await call('POST', path`/queues/${queue}/purge`, {body: MESSAGE_STATES.includes(state) ? {states: [state]} : {}});
    return `${counted(purged, 'message')} deleted${more ? '; there are more' : ''}.`;
  },
});

/** How often each value occurs, the most frequent first. @param {any[]} all @param {string} field @returns {[string, any[]][]} */
const grouped = (all, field) => [...Map.groupBy(all, one => one[field] ?? '')].sort(([, one], [, other]) => other.length - one.length);

const reasons = dead => grouped(dead, 'reason').map(([reason, all]) => ({
  reason, count: all.length, failures: grouped(all, 'failure').filter(([failure]) => failure).map(([failure, same]) => `${failure} (${same.length})`).join(', '),
}));

/** The progress of a redrive started here. */
async function progress(queue, read) {
  try {
    return redriving === queue ? await read(path`/queues/${queue}/redrive`) : null;
  } catch {
    redriving = ''; // it has ended
    return null;
  }
}

/** @param {string} queue @returns {Question} */
const resume = queue => ({
  title: `Resume ${queue}`,
  text: 'Sending and receiving are accepted again.',
  verb: 'Resume',
  run: async () => {
    await call('POST', path`/queues/${queue}/resume`);
    return `${queue} was resumed.`;
  },
});

/** The first groups that wait for a retry or a delay; if `peeks`, each with the message that blocks it. @param {string} of @param {boolean} peeks @param {Read} read */
async function blockedGroups(of, peeks, read) {
  const groups = (await read(`${of}/groups`)).groups.filter(group => group.waitReason !== 'group-rate' && group.blocked && group.inFlight === 0).slice(0, BLOCKED_GROUPS_MAX);
  return Promise.all(groups.map(async group =>
    ({...group, head: peeks ? (await read(`${of}/messages`, {group: group.group, state: 'delayed', limit: 1})).messages[0] : undefined})));
}

/** The first groups that have reached their own rate or in-flight limit. @param {string} of @param {Read} read */
const limitedGroups = async (of, read) =>
  (await read(`${of}/groups`)).groups.filter(({waitReason}) => ['group-rate', 'group-concurrency'].includes(waitReason)).slice(0, BLOCKED_GROUPS_MAX);

/** @type {Page} */
export const queuePage = {
  title: place => place.names[0],

  load: async ({names: [queue], query}, read) => {
    const of = path`/queues/${queue}`;
    const stats = await read(`${of}/stats`);
    const reads = hasRole('writer', 'queue', queue);
    const [task, settings, past, groups, limited, page, dead] = await Promise.all([
      progress(queue, read), read(of), readHistory(`${of}/history`, read),
      stats.blockedGroups > 0 ? blockedGroups(of, reads, read) : [],
      stats.groups > 0 ? limitedGroups(of, read) : [],
      reads && readMessages(of, query, read),
      reads && stats.dead > 0 ? peek(of, {state: 'dead'}, 100, read).then(({messages}) => messages) : []]);
    return {of, stats, reads, task, settings, past, groups, limited, page, dead};
  },

  toolbar: ({stats, settings, reads}, {names: [queue]}) => html`
    ${reads && html`<${Action} action=${sendMessage(queue)} primary>Send message<//><${Action} action=${editResource('queue', settings)}>Edit settings<//>`}
    ${hasRole('operator', 'queue', queue) && html`<${Action} action=${paused(stats) ? resume(queue) : pause(queue)} /><${Action} action=${purge(queue)} />
      <${Action} action=${deleteResource('queue', settings, counted(stats.ready + stats.inFlight + stats.delayed + stats.dead, 'message'))} />`}`,

  view: ({of, stats, settings, past, groups, limited, page, dead, reads, task}, {query}) => {
    const {queue, counts} = stats;
    const operates = hasRole('operator', 'queue', queue);
    const stopped = paused(stats);
    return html`
    <p class="lead">${counted(stats.ready, 'message')} ready, ${number(stats.inFlight)} in flight${stats.dead > 0 && html`, <${Mark} kind="warn">${number(stats.dead)} dead<//>`}.
      ${stopped && html` <${Mark} kind="warn">${stopped} paused<//>${stats.pauseRemainingMillis > 0 && html` for another <${Countdown} of=${stats.pauseRemainingMillis} />`}.`}
      ${stats.ready > 0 && stats.waitReason && !stats.receivingPaused && html` Deliveries wait for ${waitsFor(stats)}.`}
      ${stats.unavailable.length > 0 && ` The counts exclude unavailable shards: ${stats.unavailable.join(', ')}.`}</p>
    ${settings.topic && html`<p>Subscribes to <${Link} to=${['topics', settings.topic]} /> with <code>${settings.match.join(', ')}</code>.</p>`}
    ${settings.session && html`<p>Temporary: it is deleted when the session <${Session} of=${settings.session} /> ends.</p>`}
    <${Charts} of=${`${of}/history`} history=${past} charts=${[CHARTS.backlog, CHARTS.messageRates, CHARTS.oldestMessage]} />
    ${task && html`<p>Redrive in progress: ${number(task.redriven)} of ${number(task.total)}.</p>`}
    ${stats.dead > 0 && html`<${List} title=${reads ? 'Dead messages by reason' : 'Dead messages'} get=${`${of}/messages`} query=${{state: 'dead'}}
      side=${operates && !task && html`<${Action} action=${redrive(queue)}>Redrive all<//>`} rows=${reasons(dead)} id=${one => one.reason} none="The reasons are shown to keys that may write to this queue." columns=${[
  text('Reason', one => one.reason || muted('none given')), text('Last failures', 'failures'), count(dead.length === 100 ? 'Of the first 100' : 'Messages', 'count'),
  text('', one => operates && !task && one.reason && html`<${Action} action=${redrive(queue, one.reason)}>Redrive<//>`)]} />`}
    ${groups.length > 0 && html`<${List} title="Message groups blocked by a failed or delayed message" get=${`${of}/groups`} rows=${groups} id=${one => one.group} columns=${[
  text('Group', 'group'), count('Ready', 'ready'), count('Delayed', 'delayed'),
  age('Blocking message', one => one.head?.ageMillis), left('Next attempt in', one => one.head?.remainingMillis), text('Last failure', one => one.head?.failure)]} />`}
    ${limited.length > 0 && html`<${List} title="Message groups at their limit" get=${`${of}/groups`} rows=${limited} id=${one => one.group} columns=${[
  text('Group', 'group'), count('Ready', 'ready'), count('In flight', 'inFlight'), text('Waits for', waitsFor)]} />`}
    ${reads && html`<${Messages} of=${of} page=${page} query=${query} />`}
    <${Panel} title="Statistics" get=${`${of}/stats`}>
      <${Facts} of=${[['Delayed', number(stats.delayed)], ['Oldest receivable', stats.oldestReadyMillis > 0 && html`<${Ago} of=${stats.oldestReadyMillis} />`], ['Size', bytes(stats.bytes)],
    ['Consumers waiting', number(stats.waiters)], ['Sent', number(counts.sent)], ['Acknowledged', number(counts.acked)], ['Failed', number(counts.failed)], ['Redriven', number(counts.redriven)],
    ['Throttled groups', settings.groupRate && number(stats.throttledGroups)], ['Missed publications', settings.topic && number(counts.skipped)],
    ['Shard leaders', stats.shards.map(shard => shard.leader ?? 'none').join(', ')]]} /><//>
    <${Settings} kind="queue" definition=${settings} />`;
  },
};
