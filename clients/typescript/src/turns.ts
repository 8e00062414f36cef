// Shares the event loop between handlers and the requests that keep sessions and deliveries alive. The state is
// global, because the handlers of one client also block the others.

import { setImmediate } from "node:timers";
import { now, until } from "./waiting.js";

/** Quick handlers start in the same turn of the event loop, so that one request acknowledges them all. */
const TURN_MILLIS = 100;
/** A write may be waiting for this process to read an invalidation and to confirm it, which takes several turns. */
const COPY_READS_MILLIS = 1;
const RENEWALS_WAIT_MILLIS = 2000;

const waiters: (() => void)[] = [];
let turnStart: number | undefined;
let renewals = 0;
let copyReads: { start: number; ended: Promise<void> } | undefined;

/** Resolves when the caller may start a handler. None starts in a turn that earlier ones have used up. */
export function nextTurn(): Promise<void> {
  setImmediate(startHandler);
  return new Promise((resolve) => waiters.push(resolve));
}

function startHandler(): void {
  if (turnStart === undefined) {
    turnStart = now();
    setImmediate(endTurn, turnStart);
  }
  if (!isTurnUsedUp()) waiters.shift()?.();
}

/** Returns whether handlers have blocked the current turn of the event loop. */
export function isTurnUsedUp(): boolean {
  return turnStart !== undefined && now() - turnStart > TURN_MILLIS;
}

async function endTurn(start: number): Promise<void> {
  const duration = now() - start;
  // A request needs several turns, and would time out if each of them were this long.
  if (duration > TURN_MILLIS) await until(() => !renewals, Math.min(duration, RENEWALS_WAIT_MILLIS));
  turnStart = undefined;
  for (const _ of waiters) setImmediate(startHandler);
}

/**
 * Returns the end of this turn if reads of copies have used it up. They need no I/O, so a loop of them would otherwise
 * block the event loop.
 */
export function overdueTurn(): Promise<void> | undefined {
  if (copyReads) return now() - copyReads.start > COPY_READS_MILLIS ? copyReads.ended : undefined;
  const { promise, resolve } = Promise.withResolvers<void>();
  copyReads = { start: now(), ended: promise };
  setImmediate(() => {
    copyReads = undefined;
    resolve();
  });
  return undefined;
}

/** Gives a request precedence over handlers that block the event loop. */
export function renewal<T>(request: Promise<T>): Promise<T> {
  renewals++;
  return request.finally(() => renewals--);
}
