// The schedules of a queue.

import {call, path} from '../api.js';
import {number, words} from '../text.js';
import {html, Link, Mark, Panel} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';
import {FilterField, Pages} from '../parts/filters.js';
import {marked} from '../parts/marks.js';
import {count, Table, text} from '../parts/table.js';
import {MESSAGE_FIELDS, messageLink, parseMessage} from './sending.js';
import {changedMeanwhile, onConflict} from './settings.js';

const SKIP_REASONS = {
  overlap: 'the previous message was unfinished',
  missed: 'it could not be sent in time',
  'queue-full': 'the queue was full',
  'queue-paused': 'the queue was paused',
};

/** @param {Query} query of the page */
export const scheduleQuery = ({schedule, scheduleCursor}) => ({prefix: schedule, cursor: scheduleCursor, limit: 10});

/** @param {string} queue @returns {Question} */
export const createSchedule = queue => ({
  title: `Add a schedule to ${queue}`,
  fields: [
    {id: 'name', label: 'Name', required: true, trim: true},
    {id: 'cron', label: 'Cron expression', hint: 'Such as 30 2 * * * or @daily.', trim: true, narrow: true},
    {id: 'zone', label: 'Time zone', example: 'UTC', hint: 'Such as Europe/Berlin.', trim: true, narrow: true},
    {id: 'every', label: 'Or an interval', hint: 'Such as 5m.', trim: true, narrow: true},
    {
      id: 'overlap',
      label: 'Overlap',
      options: ['skip', 'allow'],
      hint: 'If the last message is unfinished.',
      narrow: true,
    },
    {id: 'catchUp', label: 'Maximum lateness', example: '1h', trim: true, narrow: true},
    ...MESSAGE_FIELDS.filter(({id}) => id !== 'deduplicationId'),
  ],
  verb: 'Add',
  run: async ({name, cron, zone, every, overlap, catchUp, ...message}) => {
    const body = {...filled({cron, zone, every, overlap, catchUp}), message: parseMessage(message)};
    const {warnings = []} = await call('PUT', path`/queues/${queue}/schedules/${name}`, {
      body,
      conditions: {'If-None-Match': '*'},
    }).catch(onConflict(`The schedule ${name} already exists. Choose another name.`));
    return [`${name} was added.`, ...warnings.map(warning => `Warning: ${warning}.`)].join(' ');
  },
});

/** @param {any} definition @returns {Question[]} */
export function actions({queue, schedule, paused, version}) {
  const of = () => path`/queues/${queue}/schedules/${schedule}`;
  const affects = [`The schedule ${schedule} of the queue ${queue}`];
  const toggle = paused ? 'Resume' : 'Pause';
  return [
    {
      title: `Run ${schedule} now`,
      text: 'This sends its message once, in addition to the scheduled times.',
      affects,
      verb: 'Run now',
      run: async () => html`Message ${messageLink(queue, (await call('POST', `${of()}/run`)).id)} was sent.`,
    },
    {
      title: `${toggle} ${schedule}`,
      text: 'The occurrences during a pause are not sent afterwards.',
      affects,
      verb: toggle,
      run: async () => {
        await call('POST', `${of()}/${toggle.toLowerCase()}`);
        return `${schedule} was ${paused ? 'resumed' : 'paused'}.`;
      },
    },
    {
      title: 'Delete the schedule',
      text: 'Its messages remain in the queue. An application that declares it at startup will create it again.',
      affects,
      name: schedule,
      verb: 'Delete',
      danger: true,
      run: async () => {
        await call('DELETE', of(), {conditions: {'If-Match': `"${version}"`}}).catch(changedMeanwhile(schedule));
        return `${schedule} was deleted.`;
      },
    },
  ];
}

/**
 * A time in the schedule's zone, with UTC as a tooltip. The offset distinguishes the passes of a repeated hour.
 * @param {string} at
 */
export function time(at) {
  const [, day, clock, offset] = /^(.*)T([\d:]{8})[.\d]*Z?(.*)$/.exec(at) ?? [];
  return html`<div title=${new Date(at).toISOString()}><span class="figure">${day} ${clock}</span>
    ${offset && html` <small class="figure">${offset}</small>`}</div>`;
}

/** @param {any} schedule */
export const When = ({cron, every, zone}) =>
  html`${cron ? html`<code>${cron}</code>` : `every ${every}`}<div><small>${zone}</small></div>`;

/** @param {any} schedule */
export const LastMessage = ({lastMessage: last}) =>
  last && html`${time(last.scheduledAt)}<code class="figure">${last.id}</code>`;

/** @param {any} schedule */
export function State({paused, blocked, consecutiveSkips}) {
  const fact = paused
    ? 'paused'
    : blocked
      ? `late: ${words(blocked)}`
      : consecutiveSkips > 0 && `last ${number(consecutiveSkips)} skipped`;
  return html`<${Mark} kind=${!fact ? 'good' : blocked && !paused ? 'warn' : 'off'}>${fact || 'active'}<//>`;
}

const skipCount = ([reason, times]) => times > 0 && html`<small class="tag">${words(reason)}: ${number(times)}</small>`;

/** @param {any} schedule */
export const Skips = ({lastSkip, skipped}) =>
  lastSkip &&
  html`${time(lastSkip.scheduledAt)}${SKIP_REASONS[lastSkip.reason] ?? words(lastSkip.reason)}
  <div class="tags">${Object.entries(skipped).map(skipCount)}</div>`;

/** @param {(schedule: any) => boolean} writes whether the key may change the schedule */
export const scheduleColumns = writes => [
  text(
    'Schedule',
    one =>
      html`<${Link} to=${['schedules', one.queue, one.schedule]} />
        ${one.principal && html`<div><small>by ${one.principal}</small></div>`}`,
  ),
  text('State', one => marked(State(one), {kind: 'queue', name: one.queue, schedule: one.schedule})),
  text('When', When),
  text('Next times', one => one.next.length > 0 && one.next.map(time)),
  count('Sent', 'sent'),
  text('Last message', LastMessage),
  text('Last skip', Skips),
  text(
    '',
    one =>
      writes(one) &&
      html`<span class="acts wraps">${actions(one).map(action => html`<${Action} action=${action} />`)}</span>`,
  ),
];

/**
 * @param {{of: string, page: {schedules?: any[], cursor?: string, problem?: string}, query: Query, writes: boolean}}
 * props
 */
export function Schedules({of, page: {schedules = [], cursor, problem}, query, writes}) {
  const partial = Boolean(cursor || query.scheduleCursor) || query.schedule !== undefined;
  return (
    (schedules.length > 0 || partial || problem) &&
    html`<${Panel} title="Schedules" get=${`${of}/schedules`} query=${scheduleQuery(query)}>
    ${partial && html`<div class="filters"><${FilterField} id="schedule" label="Prefix" /></div>`}
    <${Table} fixed rows=${schedules} id=${one => one.schedule} none=${problem ?? 'Nothing matches.'}
      columns=${scheduleColumns(() => writes)} />
    <${Pages} id="scheduleCursor" cursor=${cursor} /><//>`
  );
}
