// Shares the event loop between handlers and the requests that keep sessions and deliveries alive. The state is
// global, because the handlers of one client also block the others.

import { setImmediate } from "node:timers/promises";
import { now, until } from "./waiting.js";

const BLOCKED_MILLIS = 100;
const RENEWALS_WAIT_MILLIS = 2000;

let lastTurn = Promise.resolve();
let renewals = 0;

/** Resolves when the caller may start a handler. One starts per turn of the event loop. */
export function nextTurn(): Promise<void> {
  const turn = lastTurn.then(() => setImmediate());
  lastTurn = turn.then(async () => {
    const start = now();
    await setImmediate();
    const blocked = now() - start;
    // A request needs several turns, and would time out if each of them were this long.
    if (blocked > BLOCKED_MILLIS) await until(() => !renewals, Math.min(blocked, RENEWALS_WAIT_MILLIS));
  });
  return turn;
}

/** Gives a request precedence over handlers that block the event loop. */
export function renewal<T>(request: Promise<T>): Promise<T> {
  renewals++;
  return request.finally(() => renewals--);
}
