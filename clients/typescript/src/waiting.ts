// The fake timers of test frameworks replace the global clock and timers.
import { performance } from "node:perf_hooks";
import { clearTimeout, setImmediate, setTimeout } from "node:timers";

/** A longer timer would fire at once. */
const TIMER_MAX = 2 ** 31 - 1;

export const RETRY_MILLIS = 250;

export interface Abortable {
  /** Ends the call, which rejects with the signal's reason. */
  signal?: AbortSignal | undefined;
}

export const now = (): number => performance.now();

export const ignore = (): void => {};

const abortListeners = new WeakMap<EventTarget, Set<() => void>>();

function notifyListeners(this: EventTarget): void {
  for (const listener of abortListeners.get(this) ?? []) listener();
}

/**
 * Calls the listener when the signal aborts, or now if it has, and returns a function that removes it. All listeners
 * share one registration, because the cost of `addEventListener` grows with their number.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) listener();
  if (!signal || signal.aborted) return ignore;
  const listeners = abortListeners.get(signal) ?? new Set();
  if (!listeners.size) signal.addEventListener("abort", notifyListeners);
  abortListeners.set(signal, listeners.add(listener));
  return () => {
    if (listeners.delete(listener) && !listeners.size) signal.removeEventListener("abort", notifyListeners);
  };
}

/** Aborts after a time or with any of its parents. Unlike `AbortSignal.any`, it leaves nothing behind in them. */
export class Scope extends AbortController {
  readonly #removers: (() => void)[];
  #timer: NodeJS.Timeout | undefined;

  constructor(timeout = Infinity, ...parents: (AbortSignal | undefined)[]) {
    super();
    this.#removers = parents.map((parent) => onAbort(parent, () => this.abort(parent?.reason)));
    if (timeout < Infinity) this.#expireAt(now() + timeout);
  }

  #expireAt(end: number): void {
    const expire = () => (now() < end ? this.#expireAt(end) : this.expire());
    this.#timer = setTimeout(expire, Math.max(1, Math.min(end - now(), TIMER_MAX)));
  }

  /** Lets the process exit before the time has passed. */
  unref(): void {
    this.#timer?.unref();
  }

  protected expire(): void {
    this.abort(new DOMException("timed out", "TimeoutError"));
  }

  dispose(): void {
    clearTimeout(this.#timer);
    for (const remove of this.#removers) remove();
  }
}

/** Expires only after pending input has been read: a response may have arrived while the event loop was blocked. */
export class ResponseScope extends Scope {
  protected override expire(): void {
    setImmediate(() => super.expire());
  }
}

/** Resolves after the time, or as soon as one of the signals has aborted. */
export async function pause(time: number, ...signals: (AbortSignal | undefined)[]): Promise<void> {
  const scope = new Scope(time, ...signals);
  if (!scope.signal.aborted) await new Promise((resolve) => scope.signal.addEventListener("abort", resolve));
  scope.dispose();
}

/** Stops waiting for the work after the time. The work continues. */
export async function atMost(time: number, work: Promise<unknown>): Promise<void> {
  const done = new AbortController();
  await Promise.race([work, pause(time, done.signal)]).finally(() => done.abort());
}

/** Rejects when the signal aborts. The work continues. */
export function abortable<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject).finally(onAbort(signal, () => reject(signal?.reason)));
  });
}

export async function until(condition: () => boolean, timeout: number): Promise<void> {
  const deadline = now() + timeout;
  while (!condition() && now() < deadline) await pause(10);
}

/** Runs the tasks of each key one after another. */
export class Sequencer {
  readonly #tails = new Map<unknown, Promise<void>>();

  run<T>(key: unknown, task: () => Promise<T>): Promise<T> {
    const result = (this.#tails.get(key) ?? Promise.resolve()).then(task);
    const forget = () => {
      if (this.#tails.get(key) === tail) this.#tails.delete(key);
    };
    const tail = result.then(forget, forget);
    this.#tails.set(key, tail);
    return result;
  }
}
