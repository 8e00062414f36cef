// Pausing, resuming and purging a queue or one of its message groups.

import {call, path} from '../api.js';
import {counted, number} from '../text.js';
import {html} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';

const PURGED_STATES = ['dead', 'delayed', 'ready'];
const ALL_STATES = 'all but those in flight';

/** The paused operations of a queue or group. @param {any} stats */
export const paused = ({sendingPaused, receivingPaused}) =>
  [sendingPaused && 'sending', receivingPaused && 'receiving'].filter(part => part).join(' and ');

/** @param {string} queue @param {string} [group] */
const target = (queue, group) => (group ? `${group} in ${queue}` : queue);

/** Quotes the group, so that its spaces are visible. @param {string} queue @param {string} [group] */
const scope = (queue, group) => (group ? `the group "${group}" in ${queue}` : `the whole queue ${queue}`);

/** Asks for a group, unless the action already has one. @param {string} [group] @returns {Field[]} */
const groupField = group =>
  group ? [] : [{id: 'group', label: 'Message group', hint: 'Empty: the whole queue', trim: true}];

/** @param {any} definition @param {any} stats of the queue, or of one of its groups @returns {Question} */
const pause = ({queue, topic, whenFull}, {group, receivingPaused}) => ({
  title: `Pause ${target(queue, group)}`,
  text: `Messages in flight can still be settled.${
    topic && whenFull === 'reject' ? ` Pausing sending also rejects the matching publications to ${topic}.` : ''
  }`,
  fields: [
    {
      id: 'what',
      label: 'Operations',
      options: ['receiving', 'sending', 'both'],
      value: receivingPaused ? 'sending' : '',
    },
    {id: 'for', label: 'Duration', hint: 'Such as 10m; empty: until resumed', trim: true},
    ...groupField(group),
  ],
  affects: values => [
    ...(values.what === 'sending' ? [] : [`Receiving from ${scope(queue, group ?? values.group)}`]),
    ...(values.what === 'receiving' ? [] : [`Sending to ${scope(queue, group ?? values.group)}`]),
  ],
  verb: 'Pause',
  run: async ({what, ...values}) => {
    const body = {
      group,
      ...filled(values),
      ...(what !== 'receiving' && {send: true}),
      ...(what !== 'sending' && {receive: true}),
    };
    await call('POST', path`/queues/${queue}/pause`, {body});
    return `${target(queue, body.group)} is paused.`;
  },
});

/** @param {string} queue @param {string} [group] @returns {Question} */
export const resume = (queue, group) => ({
  title: `Resume ${target(queue, group)}`,
  text: `This ends the pause of sending and receiving. A pause of ${group ? 'the queue' : 'a message group'} remains.`,
  verb: 'Resume',
  run: async () => {
    await call('POST', path`/queues/${queue}/resume`, {body: group ? {group} : undefined});
    return `${target(queue, group)} was resumed.`;
  },
});

/** @param {string} choice */
const statesOf = choice => (choice === ALL_STATES ? PURGED_STATES : [choice]);

/**
 * For a group, the state with the most messages is chosen.
 * @param {string} queue
 * @param {any} stats
 * @returns {Question}
 */
const purge = (queue, {group, ...counts}) => ({
  title: `Purge messages of ${target(queue, group)}`,
  text: 'This cannot be undone.',
  fields: [
    {
      id: 'state',
      label: 'State',
      options: [...PURGED_STATES, ALL_STATES],
      value: group && PURGED_STATES.reduce((most, state) => (counts[state] > counts[most] ? state : most)),
    },
    ...groupField(group),
  ],
  affects: values =>
    statesOf(values.state).map(state => {
      const count = values.group ? '' : `, now ${number(counts[state])}`;
      return `All ${state} messages of ${scope(queue, group ?? values.group)}${count}`;
    }),
  name: group ?? queue,
  verb: 'Purge',
  danger: true,
  run: async (values, _edited, report) => {
    const selection = {group: values.group || group, states: statesOf(values.state)};
    let deleted = 0;
    let upTo;
    do {
      const result = await call('POST', path`/queues/${queue}/purge`, {body: {...selection, upTo}});
      deleted += result.purged;
      upTo = result.more ? result.upTo : undefined;
      report(`${counted(deleted, 'message')} deleted …`);
    } while (upTo);
    return `${counted(deleted, 'message')} deleted.`;
  },
});

/** The buttons that apply. @param {{settings: any, stats: any}} props the statistics of a queue, or of one group */
export const Controls = ({settings, stats}) =>
  [
    paused(stats) && resume(settings.queue, stats.group),
    !(stats.sendingPaused && stats.receivingPaused) && pause(settings, stats),
    purge(settings.queue, stats),
  ].map(action => action && html`<${Action} action=${action} />`);
