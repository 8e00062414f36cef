// All queues, and one queue: statistics, messages and actions.

import {call, path} from '../api.js';
import {app, hasRole, refresh} from '../state.js';
import {Action, Age, age, count, Facts, filter, html, Countdown, List, listing, Mark, names, Panel, size, text, muted} from '../parts.js';
import {Body, readBodies} from './bodies.js';
import {bytes, counted, duration, number, words} from '../text.js';

/** The counts from the previous read, by queue. @type {Map<string, {at: number, sent: number, acked: number, rates: string}>} */
const before = new Map();

function rates({queue, stats: {counts: {sent, acked}}}) {
  const last = before.get(queue);
  const at = app.readAt;
  if (last && at === last.at) {
    return last.rates;
  }
  const now = last ? [sent - last.sent, acked - last.acked].map(count => Math.max(0, count * 1000 / (at - last.at)).toFixed(1)) : [];
  const label = last ? `${now[0]} in, ${now[1]} out` : '–';
  before.set(queue, {at, sent, acked, rates: label});
  return label;
}

const paused = ({sendingPaused, receivingPaused}) => [sendingPaused && 'sending', receivingPaused && 'receiving'].filter(part => part).join(' and ');

const list = listing({
  kind: 'queue',
  none: 'No queues. Create one: ./holdfast queue create jobs',
  query: {stats: true},
  columns: [
    names('Queue', 'queues', 'queue'),
    count('Ready', one => one.stats.ready),
    count('In flight', one => one.stats.inFlight),
    count('Delayed', one => one.stats.delayed),
    count('Dead', one => one.stats.dead),
    age('Oldest', ({stats}) => stats.ready > 0 ? stats.oldestReadyMillis : undefined),
    {...text('Messages/s', rates), figure: true},
    size('Size', one => one.stats.bytes),
    text('State', ({stats}) => paused(stats) ? html`<${Mark} kind="warn">${paused(stats)} paused<//>` : muted('open')),
  ],
});

const STATES = ['ready', 'in-flight', 'delayed', 'dead'];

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
    await call('POST', path`/queues/${queue}/redrive`, {body: Object.fromEntries(Object.entries(values).filter(([, value]) => value))});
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
    await call('POST', path`/queues/${queue}/pause`, {body: {send: what !== 'receiving', receive: what !== 'sending', ...time && {for: time}}});
    return `${queue} is paused.`;
  },
});

/** @returns {Question} */
const purge = queue => ({
  title: 'Delete messages',
  text: 'This cannot be undone.',
  fields: [{id: 'state', label: 'State', options: ['dead', 'delayed', 'ready', 'all but those in flight']}],
  name: queue,
  verb: 'Delete',
  danger: true,
  run: async ({state}) => {
    const {purged, more} = await call('POST', path`/queues/${queue}/purge`, {body: STATES.includes(state) ? {states: [state]} : {}});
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

/** @type {Page} */
const one = {
  title: ({names}) => names[0],

  load: async ({names: [queue], query: {state}}, read) => {
    const of = path`/queues/${queue}`;
    const stats = await read(`${of}/stats`);
    const reads = hasRole('writer', 'queue', queue);
    return {
      of, stats, reads,
      task: await progress(queue, read),
      rules: await read(of),
      groups: stats.blockedGroups > 0 ? (await read(`${of}/groups`)).groups.filter(group => group.blocked && group.inFlight === 0) : [],
      messages: reads ? await readBodies(of, (await read(`${of}/messages`, {state, limit: 10})).messages) : [],
      dead: reads && stats.dead > 0 ? (await read(`${of}/messages`, {state: 'dead'})).messages : [],
    };
  },

  view: ({of, stats, rules, groups, messages, dead, reads, task}, {query: {state}}) => {
    const {queue, counts} = stats;
    const operates = hasRole('operator', 'queue', queue);
    const stopped = paused(stats);
    return html`
    <p class="lead">${counted(stats.ready, 'message')} ready, ${number(stats.inFlight)} in flight${stats.dead > 0 && html`, <${Mark} kind="warn">${number(stats.dead)} dead<//>`}.
      ${stopped && html` <${Mark} kind="warn">${stopped} paused<//>${stats.pauseRemainingMillis > 0 && html` for another <${Countdown} of=${stats.pauseRemainingMillis} />`}.`}
      ${stats.unavailable.length > 0 && ` The counts exclude unavailable shards: ${stats.unavailable.join(', ')}.`}</p>
    <${Panel} title="Statistics" get=${`${of}/stats`} side=${operates && html`<span class="acts">
        ${stopped ? html`<button onClick=${async () => { await call('POST', path`/queues/${queue}/resume`); refresh(); }}>Resume</button>` : html`<${Action} action=${pause(queue)} />`}
        <${Action} action=${purge(queue)}>Purge<//></span>`}>
      <${Facts} of=${[['Delayed', number(stats.delayed)], ['Oldest ready', stats.ready > 0 && html`<${Age} of=${stats.oldestReadyMillis} />`], ['Size', bytes(stats.bytes)],
    ['Consumers waiting', number(stats.waiters)], ['Messages/s', rates({queue, stats})], ['Sent', number(counts.sent)], ['Acknowledged', number(counts.acked)], ['Failed', number(counts.failed)], ['Redriven', number(counts.redriven)],
    ['Dead after', counted(rules.failuresMax, 'failure')], ['Visibility timeout', duration(rules.visibilityMillis)],
    ['Shards', stats.shards.map(shard => `${shard.shard} at ${shard.leader ?? 'no leader'}`).join(', ')]]} /><//>
    ${task && html`<p>Redrive in progress: ${number(task.redriven)} of ${number(task.total)}.</p>`}
    ${stats.dead > 0 && html`<${List} title=${reads ? 'Dead messages by reason' : 'Dead messages'} get=${`${of}/messages`} query=${{state: 'dead'}}
      side=${operates && !task && html`<${Action} action=${redrive(queue)}>Redrive all<//>`} rows=${reasons(dead)} id=${one => one.reason} none="The reasons are shown to keys that may write to this queue." columns=${[
  text('Reason', one => one.reason || muted('none given')), text('Last failures', 'failures'), count(dead.length === 100 ? 'Of the first 100' : 'Messages', 'count'),
  text('', one => operates && !task && one.reason && html`<${Action} action=${redrive(queue, one.reason)}>Redrive<//>`)]} />`}
    ${groups.length > 0 && html`<${List} title="Message groups blocked by a failed or delayed message" get=${`${of}/groups`} rows=${groups} id=${one => one.group} columns=${[
  text('Group', 'group'), count('Ready', 'ready'), count('Delayed', 'delayed')]} />`}
    ${reads && html`<${List} title="First messages" get=${`${of}/messages`} query=${{state, bodies: true}}
      side=${html`<select aria-label="State" value=${state || ''} onChange=${event => filter({state: event.target.value})}>
        <option value="">in any state</option>${STATES.map(one => html`<option value=${one}>${words(one)}</option>`)}</select>`}
      rows=${messages} none="None." columns=${[
  text('Id', one => html`<code class="figure">${one.id}</code>`), text('State', one => html`<span class="figure">${words(one.state)}</span>`), age('Age', 'ageMillis'), count('Attempts', 'attempts'),
  text('Group', 'group'), text('Consumer', 'consumer'), text('Reason', one => [one.reason, one.failure].filter(part => part).join(': ')), text('Body', one => html`<${Body} queue=${of} message=${one} />`)]} />`}`;
  },
};

export const queues = [list, one];
