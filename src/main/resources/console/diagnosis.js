// The server's diagnosis. It is read in the background, so that no page waits for it.

import {get} from './api.js';
import {redraw} from './state.js';
import {duration} from './text.js';

export const DIAGNOSIS = '/cluster/diagnosis';

const INTERVAL_MILLIS = 3000;
/** A node responds within two seconds. */
const SLOW_MILLIS = 3000;
const KEPT_MILLIS = 30000;

/** @type {DiagnosisReading} */
const reading = {readAt: -Infinity, due: 0};

/** An unknown severity counts as a warning. @param {Finding} finding */
const rank = ({severity}) => ({critical: 0, note: 2})[severity] ?? 1;

/** Reads the diagnosis, unless a read is in progress or has ended recently. */
export async function updateDiagnosis() {
  const now = performance.now();
  if (reading.startedAt !== undefined || now < reading.due) {
    return;
  }
  reading.startedAt = now;
  if (now - reading.readAt > KEPT_MILLIS) {
    reading.report = undefined;
  }
  try {
    const report = await get(DIAGNOSIS);
    if (!Array.isArray(report.findings)) {
      throw new Error('The response is not a diagnosis.');
    }
    report.findings.sort((one, other) => rank(one) - rank(other));
    Object.assign(reading, {report, readAt: performance.now(), failure: undefined});
  } catch (failure) {
    reading.failure = /** @type {Error} */ (failure).message;
  }
  Object.assign(reading, {startedAt: undefined, due: performance.now() + INTERVAL_MILLIS});
  redraw();
}

/** The last report, if any, with the most severe findings first. It is outdated while there is a diagnosisProblem(). */
export const lastReport = () => reading.report;

/** Why the findings are absent or outdated; empty unless the last read has failed or the current one is slow. */
export function diagnosisProblem() {
  const now = performance.now();
  const {report, readAt, failure, startedAt = now} = reading;
  const cause =
    failure ?? (now - startedAt > SLOW_MILLIS ? `There has been no response for ${duration(now - startedAt)}.` : '');
  const effect = report
    ? `Showing findings from ${duration(now - readAt)} ago.`
    : 'Problems may exist that are not shown.';
  return cause && `${cause} ${effect}`;
}
