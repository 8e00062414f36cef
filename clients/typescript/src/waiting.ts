import { setMaxListeners } from "node:events";

/** A longer timer would fire at once. */
const TIMER_MAX = 2 ** 31 - 1;

export const RETRY_MILLIS = 250;

export interface Abortable {
  /** Ends the call, which rejects with the signal's reason. */
  signal?: AbortSignal | undefined;
}

export const now = (): number => performance.now();

export const ignore = (): void => {};

/** Aborts after a time or with any of its parents. Unlike `AbortSignal.any`, it leaves nothing behind in them. */
export class Scope extends AbortController {
  readonly #parents: (AbortSignal | undefined)[];
  readonly #onAbort = () => this.abort(this.#parents.find((parent) => parent?.aborted)?.reason);
  #timer: NodeJS.Timeout | undefined;

  constructor(timeout = Infinity, ...parents: (AbortSignal | undefined)[]) {
    super();
    setMaxListeners(Number.MAX_SAFE_INTEGER, this.signal);
    this.#parents = parents;
    for (const parent of parents) {
      if (parent?.aborted) this.#onAbort();
      parent?.addEventListener("abort", this.#onAbort);
    }
    if (timeout < Infinity) this.#expireAt(now() + timeout);
  }

  #expireAt(end: number): void {
    const expire = () =>
      now() < end ? this.#expireAt(end) : this.abort(new DOMException("timed out", "TimeoutError"));
    this.#timer = setTimeout(expire, Math.max(1, Math.min(end - now(), TIMER_MAX)));
  }

  dispose(): void {
    clearTimeout(this.#timer);
    for (const parent of this.#parents) parent?.removeEventListener("abort", this.#onAbort);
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
    const onAbort = () => reject(signal?.reason);
    if (signal?.aborted) onAbort();
    signal?.addEventListener("abort", onAbort);
    work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", onAbort));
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
