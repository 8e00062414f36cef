// The dead letters of a queue by failure, and their redrive.

import {call} from '../api.js';
import {counted, excerpt, number} from '../text.js';
import {html, Link, muted} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';
import {count, List, text} from '../parts/table.js';
import {peek, retryMessages} from './messages.js';

/** The most ids that one redrive accepts. */
const SHOWN_MAX = 100;
const CAUSES_MAX = 5;
const CAUSE_LENGTH = 160;

/** The path of the queue for which a redrive was started here. */
let redriving = '';

/** @param {string} of @param {string} [prefix] a filter that the user can edit, but not remove @returns {Question} */
const redriveAll = (of, prefix) => ({
  title: 'Redrive dead messages',
  text: 'They become ready again, oldest first, with their attempts reset. Fix the cause of the failures first.',
  fields: [
    {id: 'reason', label: 'Filter by prefix of reason or last failure', value: prefix, required: prefix !== undefined},
    {id: 'group', label: 'Filter by message group'},
    {id: 'perSecond', label: 'Maximum messages per second'},
  ],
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
export const readDeadLetters = async (of, peeks, read) => ({
  task: await progress(of, read),
  messages: peeks ? (await peek(of, {state: 'dead'}, SHOWN_MAX, read)).messages : [],
});

/** The text that explains a dead letter best. The reason "failures" only refers to the last failure. @param {any} message @returns {string} */
const causeOf = ({reason = '', failure = ''}) => (reason === 'failures' && failure ? failure : reason);

/** The filter for a redrive of similar messages; empty if it would also match other failures. @param {string} cause */
const prefixOf = cause => (cause === 'failures' ? '' : cause.split(/[\r\n]/, 1)[0].trimEnd());

/** Failures that differ only in numbers, such as the id of an order, have one cause. */
const NUMBER = /\d+/g;

/** Describes messages of one cause, with "#" for each number in which they differ. @param {any[]} messages */
function summary(messages) {
  const texts = messages.map(causeOf);
  const numbers = texts.map(one => one.match(NUMBER) ?? []);
  const shown = numbers[0].map((digits, index) => (numbers.every(other => other[index] === digits) ? digits : '#'));
  const cause = texts[0].replace(NUMBER, () => shown.shift() ?? '');
  const end = cause.split('').findIndex((character, index) => character !== texts[0][index]);
  return {cause, prefix: prefixOf(end < 0 ? cause : cause.slice(0, end)), ids: messages.map(({id}) => id)};
}

/** The most frequent causes, and one row for the others. @param {any[]} messages @returns {{cause?: string, prefix?: string, kinds?: number, ids: string[]}[]} */
function causes(messages) {
  const all = [...Map.groupBy(messages, one => causeOf(one).replace(NUMBER, '0')).values()]
    .map(summary)
    .sort((one, other) => other.ids.length - one.ids.length);
  for (const row of all) {
    // A prefix that ends at a number may also begin another cause.
    if (
      row.prefix !== prefixOf(row.cause) &&
      messages.some(one => !row.ids.includes(one.id) && causeOf(one).startsWith(row.prefix))
    ) {
      row.prefix = '';
    }
  }
  const others = all.slice(CAUSES_MAX);
  return [
    ...all.slice(0, CAUSES_MAX),
    ...(others.length > 0 ? [{kinds: others.length, ids: others.flatMap(({ids}) => ids)}] : []),
  ];
}

/** @param {{queue: string, of: string, dead: {task: any, messages: any[]}, total: number, reads: boolean, operates: boolean}} props */
export function DeadLetters({queue, of, dead: {task, messages}, total, reads, operates}) {
  const partial = messages.length < total;
  return html`
  ${task && html`<p>Redrive in progress: ${number(task.redriven)} of ${number(task.total)}.</p>`}
  ${
    total > 0 &&
    html`<${List} fixed title=${reads ? 'Dead messages by failure' : 'Dead messages'} get=${`${of}/messages`} query=${{state: 'dead'}}
    side=${operates && !task && html`<${Action} action=${redriveAll(of)}>Redrive all<//>`} rows=${causes(messages)} id=${one => one.ids[0]}
    none=${reads ? 'Browse the dead messages below.' : 'The reasons are shown to keys that may write to this queue.'} columns=${[
      text('Failure', one =>
        one.kinds ? muted(counted(one.kinds, 'other failure')) : excerpt(one.cause, CAUSE_LENGTH),
      ),
      count(partial ? `Of the first ${messages.length}` : 'Messages', one => one.ids.length),
      text(
        'Example',
        one => html`<${Link} to=${['queues', queue, one.ids[0]]}><code class="figure">${one.ids[0]}</code><//>`,
      ),
      text(
        '',
        one =>
          operates &&
          html`<span class="acts"><${Action} action=${retryMessages(of, one.ids)}>Retry ${one.ids.length}<//>
    ${partial && !task && one.prefix && html`<${Action} action=${redriveAll(of, one.prefix)}>Redrive similar<//>`}</span>`,
      ),
    ]} />`
  }`;
}
