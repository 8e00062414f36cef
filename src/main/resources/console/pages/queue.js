// One queue: its state, what needs attention, its consumers, messages and settings.

import {path} from '../api.js';
import {CHARTS, readHistory} from '../history.js';
import {hasRole} from '../state.js';
import {bytes, counted, number} from '../text.js';
import {Ago, Countdown, Facts, html, Link, Mark, muted, Panel, Session, Warning} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {Action} from '../parts/dialog.js';
import {Pages} from '../parts/filters.js';
import {age, count, Table, text} from '../parts/table.js';
import {Controls, paused} from './controls.js';
import {DeadLetters, readDeadLetters} from './dead-letters.js';
import {BlockedGroups, MessageGroups, readGroups} from './message-groups.js';
import {Messages, readMessages, waitsFor} from './messages.js';
import {createSchedule, scheduleQuery, Schedules} from './schedules.js';
import {sendMessage} from './sending.js';
import {patterns} from './setting-kinds.js';
import {deleteResource, editResource, Settings, whileFull} from './settings.js';

/** A panel that cannot be read shows the cause, and leaves the rest of the page usable. @param {Error} error */
const unavailable = error => ({problem: error.message});

/** @param {any} settings */
const canSchedule = ({shards, session}) => shards === 1 && !session;

/** @param {{of: string, page: any}} props */
const Consumers = ({of, page: {consumers = [], missingNodes = [], cursor, problem}}) => html`
  <${Panel} title="Consumers" get=${`${of}/consumers`}>
  ${missingNodes.length > 0 && html`<${Warning}>Consumers at ${missingNodes.join(', ')} are not included.<//>`}
  <${Table} fixed rows=${consumers} id=${one => one.consumer}
    none=${problem ?? 'No consumer is waiting or has received recently.'} columns=${[
      text('Consumer', one => one.consumer || muted('unnamed')),
      text('Nodes', one => one.nodes.join(', ')),
      text('Addresses', one => one.addresses.join(', ')),
      count('Waiting receives', 'waiting'),
      count('In flight', 'inFlight'),
      age('Last receive', one => (one.waiting > 0 ? undefined : one.idleMillis)),
    ]} />
  <${Pages} id="consumerCursor" cursor=${cursor} /><//>`;

/** @param {{stats: any}} props */
function Summary({stats}) {
  const {ready, inFlight, dead, pauseRemainingMillis, unavailable: shards} = stats;
  const rest = pauseRemainingMillis > 0 && html` for another <${Countdown} of=${pauseRemainingMillis} />`;
  return html`<p class="lead">
    ${counted(ready, 'message')} ready, ${number(inFlight)} in flight${dead > 0 && `, ${number(dead)} dead`}.
    ${paused(stats) && html` <${Mark} kind="warn">${paused(stats)} paused<//>${rest}.`}
    ${ready > 0 && stats.waitReason && !stats.receivingPaused && html` Deliveries wait for ${waitsFor(stats)}.`}
    ${shards.length > 0 && ` The counts exclude unavailable shards: ${shards.join(', ')}.`}</p>`;
}

/** @param {{settings: any, writes: boolean}} props */
function FullQueue({settings, writes}) {
  const limits = ['messagesMax', 'bytesMax', ...(settings.topic ? ['whenFull'] : [])];
  return html`<p class="trouble">
    This queue is full, so ${whileFull(settings)}. Add consumers, purge messages, or raise its limits.
    ${writes && html` <${Action} action=${editResource('queue', settings, limits)}>Change limits<//>`}</p>`;
}

/** @param {any} settings */
const Notes = ({topic, match, warnings, session}) => html`
  ${topic && html`<p>Subscribes to <${Link} to=${['topics', topic]} /> with <code>${patterns(match)}</code>.</p>`}
  ${warnings?.map(sentence => html`<${Warning}>${sentence}<//>`)}
  ${session && html`<p>Temporary: it is deleted when the session <${Session} of=${session} /> ends.</p>`}`;

/** @param {{of: string, stats: any, settings: any}} props */
const Statistics = ({of, stats, settings}) => html`<${Panel} title="Statistics" get=${`${of}/stats`}>
  <${Facts} of=${[
    ['Delayed', number(stats.delayed)],
    ['Oldest receivable', stats.oldestReadyMillis > 0 && html`<${Ago} of=${stats.oldestReadyMillis} />`],
    ['Oldest blocked', stats.oldestBlockedMillis > 0 && html`<${Ago} of=${stats.oldestBlockedMillis} />`],
    ['Size', bytes(stats.bytes)],
    ['Limit used', `${stats.usedPercent} %`],
    ['Consumers waiting', number(stats.waiters)],
    ['Sent', number(stats.counts.sent)],
    ['Acknowledged', number(stats.counts.acked)],
    ['Failed', number(stats.counts.failed)],
    ['Redriven', number(stats.counts.redriven)],
    ['Throttled groups', settings.groupRate && number(stats.throttledGroups)],
    ['Paused groups', stats.pausedGroups > 0 && number(stats.pausedGroups)],
    ['Full groups', stats.fullGroups > 0 && number(stats.fullGroups)],
    ['Missed publications', settings.topic && number(stats.counts.skipped)],
    ['Shard leaders', stats.shards.map(shard => shard.leader ?? 'none').join(', ')],
  ]} /><//>`;

/** @type {Page} */
export const queuePage = {
  title: place => place.names[0],
  diagnosed: true,

  load: async ({names: [queue], query}, read) => {
    const of = path`/queues/${queue}`;
    const [stats, settings, consumers] = await Promise.all([
      read(`${of}/stats`),
      read(of),
      read(`${of}/consumers`, {cursor: query.consumerCursor, limit: 10}).catch(unavailable),
    ]);
    const reads = hasRole('writer', 'queue', queue);
    const [past, groups, page, dead, schedules] = await Promise.all([
      readHistory(`${of}/history`, read),
      readGroups(of, stats, query, reads, read).catch(unavailable),
      reads && readMessages(of, query, read).catch(unavailable),
      readDeadLetters(of, stats, reads, read).catch(unavailable),
      canSchedule(settings) ? read(`${of}/schedules`, scheduleQuery(query)).catch(unavailable) : {},
    ]);
    return {of, stats, reads, settings, consumers, past, groups, page, dead, schedules};
  },

  toolbar: ({stats, settings, reads}, {names: [queue]}) => {
    const total = stats.ready + stats.inFlight + stats.delayed + stats.dead;
    const content = `${counted(total, 'message')}, with any schedules`;
    return [
      reads &&
        html`<${Action} action=${sendMessage(queue)} primary>Send message<//>
          <${Action} action=${editResource('queue', settings)}>Edit settings<//>
          ${canSchedule(settings) && html`<${Action} action=${createSchedule(queue)}>Add schedule<//>`}`,
      hasRole('operator', 'queue', queue) &&
        html`<${Controls} settings=${settings} stats=${stats} />
          <${Action} action=${deleteResource('queue', settings, content)} />`,
    ];
  },

  view: ({of, stats, reads, settings, consumers, past, groups, page, dead, schedules}, {query}) => {
    const {queue} = stats;
    const operates = hasRole('operator', 'queue', queue);
    const charts = [CHARTS.backlog, CHARTS.messageRates, CHARTS.oldestMessage];
    return html`
    <${Summary} stats=${stats} />
    ${stats.full && html`<${FullQueue} settings=${settings} writes=${reads} />`}
    <${Notes} ...${settings} />
    <${DeadLetters} queue=${queue} of=${of} dead=${dead} total=${stats.dead} reads=${reads} operates=${operates} />
    <${Charts} of=${`${of}/history`} history=${past} charts=${charts} />
    <${MessageGroups} of=${of} settings=${settings} groups=${groups} reads=${reads} operates=${operates} />
    <${BlockedGroups} of=${of} queue=${queue} groups=${groups} reads=${reads} />
    <${Schedules} of=${of} page=${schedules} query=${query} writes=${reads} />
    <${Consumers} of=${of} page=${consumers} />
    ${reads && html`<${Messages} queue=${queue} of=${of} page=${page} query=${query} operates=${operates} />`}
    <${Statistics} of=${of} stats=${stats} settings=${settings} />
    <${Settings} kind="queue" definition=${settings} />`;
  },
};
