// Returning dead letters to their queue: by their ids, or by a task of the server.

import {call, get} from '../api.js';
import {counted, number, words} from '../text.js';
import {Bar, html} from '../parts/basics.js';
import {Action, filled} from '../parts/dialog.js';

/** The most ids that one redrive accepts, and the most messages on a page. */
export const BATCH_MAX = 100;
/** The most dead letters that one search for a cause collects. */
const SIMILAR_MAX = 10000;
/** For how long the dialog waits for the result of a task. */
const RESULT_CHECKS = 5;
const CHECK_MILLIS = 200;
const EFFECT = 'ready again, with their attempts reset. Fix the cause of the failures first.';

/** @param {number} count */
const readyAgain = count => `${counted(count, 'message is', 'messages are')} ready again`;

/** @param {string} of @param {string[]} ids @param {(progress: string) => void} report */
async function redriveIds(of, ids, report) {
  let redriven = 0;
  /** @type {{code: string}[]} */
  const skipped = [];
  for (let from = 0; from < ids.length; from += BATCH_MAX) {
    const batch = ids.slice(from, from + BATCH_MAX);
    const result = await call('POST', `${of}/redrive`, {body: {ids: batch}}).catch(error => {
      // The server refuses a batch of which it can redrive nothing, and that must not stop the other batches.
      if (ids.length > BATCH_MAX && [404, 409].includes(error.status)) {
        return {redriven: 0, skipped: batch.map(() => error)};
      }
      throw error;
    });
    redriven += result.redriven;
    skipped.push(...(result.skipped ?? []));
    report(`${readyAgain(redriven)} …`);
  }
  const causes = [...new Set(skipped.map(({code}) => words(code)))].join(', ');
  return `${readyAgain(redriven)}${causes && `; ${number(skipped.length)} skipped (${causes})`}.`;
}

/**
 * Redrives exactly these dead letters.
 * @param {string} of
 * @param {string[]} ids
 * @param {string} [cause]
 * @returns {Question}
 */
export const retryMessages = (of, ids, cause) => ({
  title: ids.length === 1 ? `Retry message ${ids[0]}` : `Retry ${number(ids.length)} messages`,
  text: `These dead letters become ${EFFECT}`,
  affects: [...(cause ? [`Failure: ${cause}`] : []), `Ids: ${ids.join(', ')}`],
  verb: 'Retry',
  run: (_values, _edited, report) => redriveIds(of, ids, report),
});

/**
 * Searches all dead letters for a cause, and redrives exactly those that it has found.
 * @param {string} of
 * @param {import('./failures.js').Cause} row
 * @returns {Question}
 */
export const retrySimilar = (of, {cause, includes}) => ({
  ...retryMessages(of, []),
  title: 'Retry similar messages',
  affects: [`Failure: ${cause}`],
  prepare: async (read, report) => {
    /** @type {string[]} */
    const ids = [];
    let cursor;
    let seen = 0;
    do {
      /** @type {{messages: import('./failures.js').DeadLetter[], cursor?: string}} */
      const page = await read(`${of}/messages`, {state: 'dead', cursor});
      ids.push(...page.messages.filter(includes).map(({id}) => id));
      seen += page.messages.length;
      cursor = page.cursor;
      report(`Found ${number(ids.length)} among ${number(seen)} …`);
    } while (cursor && ids.length < SIMILAR_MAX);
    if (ids.length === 0) {
      throw new Error('No dead letter has this failure any more.');
    }
    const question = retryMessages(of, ids, cause);
    return cursor ? {...question, text: `${question.text} There may be more; repeat this afterwards.`} : question;
  },
});

/** The last task that this tab has seen, so that the page can show how it ended. */
let watched = {of: '', task: ''};

/** The running task, or else the last one seen. @param {string} of @param {any} stats @param {Read} read */
export async function readTask(of, {redriveTask}, read) {
  if (redriveTask) {
    watched = {of, task: redriveTask};
  }
  if (watched.of !== of) {
    return null;
  }
  return read(`${of}/redrive`, {task: watched.task}).catch(error => {
    if (error.status !== 404) {
      throw error;
    }
    watched = {of: '', task: ''};
    return null;
  });
}

/** The status of a task if it ends at once. @param {string} of @param {string} task */
async function quickResult(of, task) {
  for (let check = 0; check < RESULT_CHECKS; check++) {
    await new Promise(resolve => setTimeout(resolve, CHECK_MILLIS));
    const status = await get(`${of}/redrive`, {task}).catch(() => null);
    if (status?.state !== 'RUNNING') {
      return status;
    }
  }
  return null;
}

/** @param {string} of @param {number} total @returns {Question} */
export const redriveAll = (of, total) => ({
  title: 'Redrive dead messages',
  text: `Oldest first, they become ${EFFECT}`,
  fields: [
    {id: 'reason', label: 'Filter by prefix of reason or last failure'},
    {id: 'group', label: 'Filter by message group', trim: true},
    {id: 'perSecond', label: 'Maximum messages per second', trim: true},
  ],
  affects: ({reason, group}) => [
    [
      reason || group ? `Of ${counted(total, 'dead letter')}, those` : `All dead letters, now ${number(total)}`,
      group && `in the group "${group}"`,
      reason && `whose reason or last failure begins with "${reason}"`,
    ]
      .filter(Boolean)
      .join(' '),
  ],
  verb: 'Redrive',
  run: async values => {
    const {task} = await call('POST', `${of}/redrive`, {body: filled(values)});
    watched = {of, task};
    const result = await quickResult(of, task);
    if (result?.redriven === 0) {
      throw new Error('Nothing was redriven: no dead letter matches, or their deduplication ids are in use.');
    }
    return result ? `${readyAgain(result.redriven)}.` : 'Redrive started.';
  },
});

/** @param {string} of @returns {Question} */
const stop = of => ({
  title: 'Stop the redrive',
  text: 'The messages that were redriven stay in the queue; the others remain dead letters.',
  verb: 'Stop redrive',
  run: async () => {
    await call('DELETE', `${of}/redrive`);
    return 'The redrive was stopped.';
  },
});

/** @param {{of: string, task: any, operates: boolean}} props */
export function RedriveStatus({of, task: {state, total, seen, redriven}, operates}) {
  const counts = `${number(seen)} of ${counted(total, 'dead letter')} checked, ${number(redriven)} redriven.`;
  return state === 'RUNNING'
    ? html`<p><${Bar} value=${seen} max=${total} /> Redrive in progress: ${counts}
        ${' '}${operates && html`<${Action} action=${stop(of)} />`}</p>`
    : html`<p>The last redrive ${state === 'CANCELLED' ? 'was stopped' : 'has ended'}: ${counts}</p>`;
}
