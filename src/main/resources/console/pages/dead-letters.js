// The dead letters of a queue by failure.

import {counted, excerpt} from '../text.js';
import {html, muted} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {count, List, text} from '../parts/table.js';
import {causes} from './failures.js';
import {peek} from './messages.js';
import {BATCH_MAX, readTask, redriveAll, RedriveStatus, retryMessages, retrySimilar} from './redrive.js';
import {messageLink} from './sending.js';

const CAUSES_MAX = 5;
const CAUSE_LENGTH = 160;

/** @param {string} of @param {any} stats @param {boolean} peeks @param {Read} read */
export async function readDeadLetters(of, stats, peeks, read) {
  const [task, page] = await Promise.all([
    readTask(of, stats, read),
    peeks && stats.dead > 0 ? peek(of, {state: 'dead'}, BATCH_MAX, read) : {messages: []},
  ]);
  const all = causes(page.messages);
  const others = all.slice(CAUSES_MAX);
  const rest = others.length > 0 ? [{others, ids: others.flatMap(({ids}) => ids)}] : [];
  return {task, seen: page.messages.length, rows: [...all.slice(0, CAUSES_MAX), ...rest]};
}

/** The row of the other failures lists each of them before it retries them. @param {string} of @param {any} row */
const retryRow = (of, {cause, ids, others}) =>
  others
    ? {...retryMessages(of, ids), affects: others.map(one => `${one.cause} (${one.ids.join(', ')})`)}
    : retryMessages(of, ids, cause);

/** @param {{queue: string, of: string, dead: any, total: number, reads: boolean, operates: boolean}} props */
export function DeadLetters({queue, of, dead: {task, seen = 0, rows = [], problem}, total, reads, operates}) {
  const partial = seen < total;
  const retries = row => html`<span class="acts"><${Action} action=${retryRow(of, row)}>Retry ${row.ids.length}<//>
    ${partial && !row.others && html`<${Action} action=${retrySimilar(of, row)}>Retry similar<//>`}</span>`;
  const columns = [
    text('Failure', one =>
      one.others ? muted(counted(one.others.length, 'other failure')) : excerpt(one.cause, CAUSE_LENGTH),
    ),
    count(partial ? `Of the first ${seen}` : 'Messages', one => one.ids.length),
    text('Example', one => messageLink(queue, one.ids[0])),
    text('', one => operates && retries(one)),
  ];
  const none = reads
    ? 'Browse the dead messages below.'
    : 'The reasons are shown to keys that may write to this queue.';
  const side =
    operates && task?.state !== 'RUNNING' && html`<${Action} action=${redriveAll(of, total)}>Redrive all<//>`;
  return html`
  ${task && html`<${RedriveStatus} of=${of} task=${task} operates=${operates} />`}
  ${
    total > 0 &&
    html`<${List} fixed title=${reads ? 'Dead messages by failure' : 'Dead messages'} side=${side}
      get=${`${of}/messages`} query=${{state: 'dead'}} rows=${rows} id=${one => one.ids[0]} none=${problem ?? none}
      columns=${columns} />`
  }`;
}
