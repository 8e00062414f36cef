// The server's diagnosis. It is read in the background, so that no page waits for it.

import {get, key} from './api.js';
import {redraw} from './state.js';
import {duration} from './text.js';

export const DIAGNOSIS = '/cluster/diagnosis';

const INTERVAL_MILLIS = 3000;
/** A node responds within two seconds. */
const SLOW_MILLIS = 3000;
const KEPT_MILLIS = 30000;

/** @type {DiagnosisReading} */
let reading = {key: key.get(), readAt: -Infinity, due: 0};

/** A report has the names that its key may read, so another key starts without it. */
function current() {
  if (reading.key !== key.get()) {
    reading = {key: key.get(), readAt: -Infinity, due: 0};
  }
  return reading;
}

/** Reads the diagnosis, unless a read is in progress or has ended recently. */
export async function updateDiagnosis() {
  const mine = current();
  const now = performance.now();
  if (mine.startedAt !== undefined || now < mine.due) {
    return;
  }
  mine.startedAt = now;
  if (now - mine.readAt > KEPT_MILLIS) {
    mine.report = undefined;
  }
  try {
    const report = await get(DIAGNOSIS);
    if (!Array.isArray(report.findings)) {
      throw new Error('The response is not a diagnosis.');
    }
    Object.assign(mine, {report, readAt: performance.now(), failure: undefined});
  } catch (failure) {
    mine.failure = /** @type {Error} */ (failure).message;
  }
  Object.assign(mine, {startedAt: undefined, due: performance.now() + INTERVAL_MILLIS});
  redraw();
}

/** The last report, if any. It is outdated while there is a diagnosisProblem(). */
export const lastReport = () => current().report;

/** Why the findings are absent or outdated; empty unless the last read has failed or the current one is slow. */
export function diagnosisProblem() {
  const now = performance.now();
  const {report, readAt, failure, startedAt = now} = current();
  const cause =
    failure ?? (now - startedAt > SLOW_MILLIS ? `There has been no response for ${duration(now - startedAt)}.` : '');
  return (
    cause &&
    `${cause} ${report ? `Showing findings from ${duration(now - readAt)} ago.` : 'Problems may exist that are not shown.'}`
  );
}
