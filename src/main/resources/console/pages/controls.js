// Pausing, resuming and purging a queue or one of its message groups.

import {call, path} from '../api.js';
import {counted} from '../text.js';
import {filled} from '../parts/dialog.js';
import {MESSAGE_STATES} from './messages.js';

/** The paused operations of a queue or group. @param {any} stats */
export const paused = ({sendingPaused, receivingPaused}) =>
  [sendingPaused && 'sending', receivingPaused && 'receiving'].filter(part => part).join(' and ');

/** @param {string} queue @param {string} [group] */
const target = (queue, group) => (group ? `${group} in ${queue}` : queue);

/** Asks for a group, unless the action already has one. @param {string} [group] @returns {Field[]} */
const groupField = group => (group ? [] : [{id: 'group', label: 'Message group', hint: 'Empty: the whole queue'}]);

/** @param {any} definition @param {string} [group] @returns {Question} */
export const pause = ({queue, topic, whenFull}, group) => ({
  title: `Pause ${target(queue, group)}`,
  text: `Messages in flight can still be settled.${topic && whenFull === 'reject' ? ` Pausing sending also rejects the matching publications to ${topic}.` : ''}`,
  fields: [
    {id: 'what', label: 'Operations', options: ['receiving', 'sending', 'both']},
    {id: 'for', label: 'Duration', hint: 'Such as 10m; empty: until resumed'},
    ...groupField(group),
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
  text: `This ends the pause of sending and receiving. A pause of ${group ? 'the whole queue' : 'a message group'} remains.`,
  verb: 'Resume',
  run: async () => {
    await call('POST', path`/queues/${queue}/resume`, {body: group ? {group} : undefined});
    return `${target(queue, group)} was resumed.`;
  },
});

/** @param {string} queue @param {string} [group] @param {string} [state] the initial choice @returns {Question} */
export const purge = (queue, group, state) => ({
  title: `Purge messages of ${target(queue, group)}`,
  text: 'This cannot be undone.',
  fields: [
    {id: 'state', label: 'State', options: ['dead', 'delayed', 'ready', 'all but those in flight'], value: state},
    ...groupField(group),
  ],
  name: group ?? queue,
  verb: 'Purge',
  danger: true,
  run: async values => {
    const body = {group: values.group || group, ...(MESSAGE_STATES.includes(values.state) && {states: [values.state]})};
    const {purged, more} = await call('POST', path`/queues/${queue}/purge`, {body});
    return `${counted(purged, 'message')} deleted${more ? '; there are more' : ''}.`;
  },
});
