// The dead letters of a queue by reason, and their redrive.

import {call} from '../api.js';
import {number} from '../text.js';
import {html, muted} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';
import {count, List, text} from '../parts/table.js';
import {peek, retryMessages} from './messages.js';

/** The most ids that one redrive accepts. */
const SHOWN_MAX = 100;

/** The path of the queue for which a redrive was started here. */
let redriving = '';

/** @param {string} of @returns {Question} */
const redriveAll = of => ({
  title: 'Redrive dead messages',
  text: 'They become ready again, oldest first, with their attempts reset. Fix the cause of the failures first.',
  fields: [{id: 'reason', label: 'Filter by prefix of reason or last failure'}, {id: 'group', label: 'Filter by message group'},
    {id: 'perSecond', label: 'Maximum messages per second'}],
  verb: 'Redrive',
  run: async values => {
    await call('POST', `${of}/redrive`, {body: filled(values)});
    redriving = of;
    return 'Redrive started.';
  },
});

/** @param {string} of @param {Read} read */
async function progress(of, read) {
  try {
    return redriving === of ? await read(`${of}/redrive`) : null;
  } catch {
    redriving = ''; // it has ended
    return null;
  }
}

/** @param {string} of @param {boolean} peeks @param {Read} read */
export const readDeadLetters = async (of, peeks, read) =>
  ({task: await progress(of, read), messages: peeks ? (await peek(of, {state: 'dead'}, SHOWN_MAX, read)).messages : []});

/** Groups by a field, the most frequent value first. @param {any[]} all @param {string} field @returns {[string, any[]][]} */
const grouped = (all, field) => [...Map.groupBy(all, one => one[field] ?? '')].sort(([, one], [, other]) => other.length - one.length);

/** @param {any[]} messages */
const reasons = messages => grouped(messages, 'reason').map(([reason, all]) => ({
  reason, ids: all.map(({id}) => id), failures: grouped(all, 'failure').filter(([failure]) => failure).map(([failure, same]) => `${failure} (${same.length})`).join(', '),
}));

/** @param {{of: string, dead: {task: any, messages: any[]}, total: number, reads: boolean, operates: boolean}} props */
export const DeadLetters = ({of, dead: {task, messages}, total, reads, operates}) => html`
  ${task && html`<p>Redrive in progress: ${number(task.redriven)} of ${number(task.total)}.</p>`}
  ${total > 0 && html`<${List} title=${reads ? 'Dead messages by reason' : 'Dead messages'} get=${`${of}/messages`} query=${{state: 'dead'}}
    side=${operates && !task && html`<${Action} action=${redriveAll(of)}>Redrive all<//>`} rows=${reasons(messages)} id=${one => one.reason}
    none=${reads ? 'Browse the dead messages below.' : 'The reasons are shown to keys that may write to this queue.'} columns=${[
  text('Reason', one => one.reason || muted('none given')), text('Last failures', 'failures'),
  count(messages.length < total ? `Of the first ${messages.length}` : 'Messages', one => one.ids.length),
  text('', one => operates && html`<${Action} action=${retryMessages(of, one.ids)}>Retry ${one.ids.length}<//>`)]} />`}`;
