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
import {pause, paused, purge, resume} from './controls.js';
import {DeadLetters, readDeadLetters} from './dead-letters.js';
import {MessageGroups, readGroups} from './message-groups.js';
import {Messages, readMessages, sendMessage, waitsFor} from './messages.js';
import {createSchedule, scheduleQuery, Schedules} from './schedules.js';
import {deleteResource, editResource, patterns, Settings, whileFull} from './settings.js';

/** A panel that cannot be read shows the cause, and leaves the rest of the page usable. @param {Error} error */
const unavailable = error => ({problem: error.message});

/** @param {any} settings */
const canSchedule = ({shards, session}) => shards === 1 && !session;

/** @param {{of: string, page: any}} props */
const Consumers = ({
  of,
  page: {consumers = [], missingNodes = [], cursor, problem},
}) => html`<${Panel} title="Consumers" get=${`${of}/consumers`}>
  ${missingNodes.length > 0 && html`<${Warning}>Consumers at ${missingNodes.join(', ')} are not included.<//>`}
  <${Table} fixed rows=${consumers} id=${one => one.consumer} none=${problem ?? 'No consumer is waiting or has received recently.'} columns=${[
    text('Consumer', one => one.consumer || muted('unnamed')),
    text('Nodes', one => one.nodes.join(', ')),
    text('Addresses', one => one.addresses.join(', ')),
    count('Waiting receives', 'waiting'),
    count('In flight', 'inFlight'),
    age('Last receive', one => (one.waiting > 0 ? undefined : one.idleMillis)),
  ]} />
  <${Pages} id="consumerCursor" cursor=${cursor} /><//>`;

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
      readGroups(of, stats, reads, read).catch(unavailable),
      reads && readMessages(of, query, read),
      readDeadLetters(of, reads && stats.dead > 0, read),
      canSchedule(settings) ? read(`${of}/schedules`, scheduleQuery(query)).catch(unavailable) : {},
    ]);
    return {of, stats, reads, settings, consumers, past, groups, page, dead, schedules};
  },

  toolbar: ({stats, settings, reads}, {names: [queue]}) => html`
    ${
      reads &&
      html`<${Action} action=${sendMessage(queue)} primary>Send message<//><${Action} action=${editResource('queue', settings)}>Edit settings<//>
      ${canSchedule(settings) && html`<${Action} action=${createSchedule(queue)}>Add schedule<//>`}`
    }
    ${
      hasRole('operator', 'queue', queue) &&
      html`<${Action} action=${paused(stats) ? resume(queue) : pause(settings)} /><${Action} action=${purge(queue)} />
      <${Action} action=${deleteResource('queue', settings, `${counted(stats.ready + stats.inFlight + stats.delayed + stats.dead, 'message')}, with any schedules`)} />`
    }`,

  view: ({of, stats, reads, settings, consumers, past, groups, page, dead, schedules}, {query}) => {
    const {queue, counts} = stats;
    const operates = hasRole('operator', 'queue', queue);
    const stopped = paused(stats);
    return html`
    <p class="lead">${counted(stats.ready, 'message')} ready, ${number(stats.inFlight)} in flight${stats.dead > 0 && `, ${number(stats.dead)} dead`}.
      ${stopped && html` <${Mark} kind="warn">${stopped} paused<//>${stats.pauseRemainingMillis > 0 && html` for another <${Countdown} of=${stats.pauseRemainingMillis} />`}.`}
      ${stats.ready > 0 && stats.waitReason && !stats.receivingPaused && html` Deliveries wait for ${waitsFor(stats)}.`}
      ${stats.unavailable.length > 0 && ` The counts exclude unavailable shards: ${stats.unavailable.join(', ')}.`}</p>
    ${
      stats.full &&
      html`<p class="trouble">This queue is full, so ${whileFull(settings)}. Add consumers, purge messages, or raise its limits.
      ${reads && html` <${Action} action=${editResource('queue', settings, ['messagesMax', 'bytesMax', ...(settings.topic ? ['whenFull'] : [])])}>Change limits<//>`}</p>`
    }
    ${settings.topic && html`<p>Subscribes to <${Link} to=${['topics', settings.topic]} /> with <code>${patterns(settings.match)}</code>.</p>`}
    ${settings.warnings?.map(sentence => html`<${Warning}>${sentence}<//>`)}
    ${settings.session && html`<p>Temporary: it is deleted when the session <${Session} of=${settings.session} /> ends.</p>`}
    <${DeadLetters} queue=${queue} of=${of} dead=${dead} total=${stats.dead} reads=${reads} operates=${operates} />
    <${Charts} of=${`${of}/history`} history=${past} charts=${[CHARTS.backlog, CHARTS.messageRates, CHARTS.oldestMessage]} />
    <${MessageGroups} of=${of} settings=${settings} groups=${groups} reads=${reads} operates=${operates} />
    <${Schedules} of=${of} page=${schedules} query=${query} writes=${reads} />
    <${Consumers} of=${of} page=${consumers} />
    ${reads && html`<${Messages} queue=${queue} of=${of} page=${page} query=${query} operates=${operates} />`}
    <${Panel} title="Statistics" get=${`${of}/stats`}>
      <${Facts} of=${[
        ['Delayed', number(stats.delayed)],
        ['Oldest receivable', stats.oldestReadyMillis > 0 && html`<${Ago} of=${stats.oldestReadyMillis} />`],
        ['Oldest blocked', stats.oldestBlockedMillis > 0 && html`<${Ago} of=${stats.oldestBlockedMillis} />`],
        ['Size', bytes(stats.bytes)],
        ['Limit used', `${stats.usedPercent} %`],
        ['Consumers waiting', number(stats.waiters)],
        ['Sent', number(counts.sent)],
        ['Acknowledged', number(counts.acked)],
        ['Failed', number(counts.failed)],
        ['Redriven', number(counts.redriven)],
        ['Throttled groups', settings.groupRate && number(stats.throttledGroups)],
        ['Paused groups', stats.pausedGroups > 0 && number(stats.pausedGroups)],
        ['Full groups', stats.fullGroups > 0 && number(stats.fullGroups)],
        ['Missed publications', settings.topic && number(counts.skipped)],
        ['Shard leaders', stats.shards.map(shard => shard.leader ?? 'none').join(', ')],
      ]} /><//>
    <${Settings} kind="queue" definition=${settings} />`;
  },
};
