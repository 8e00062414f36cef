import { now, onAbort } from "./waiting.js";

/** Limits the requests in progress. The resources take turns, so that a burst to one does not delay the others. */
export class Admission {
  /** When a request last had a definite outcome. */
  progressAt = -Infinity;
  readonly #waiters = new Map<string, Set<() => void>>();
  #free: number;

  constructor(limit: number) {
    this.#free = limit;
  }

  /**
   * Waits for a place, which the caller must `leave`. Returns the part of the wait in which other requests made
   * progress. Only the rest counts towards a timeout, so a burst may take any time, but fails as a whole in an outage.
   */
  async enter(resource: string, signal?: AbortSignal): Promise<number> {
    signal?.throwIfAborted();
    if (this.#free) {
      this.#free--;
      return 0;
    }
    const start = now();
    const line = this.#waiters.get(resource) ?? new Set();
    await new Promise<void>((resolve, reject) => {
      const admit = () => {
        removeListener();
        resolve();
      };
      const removeListener = onAbort(signal, () => {
        line.delete(admit);
        if (!line.size) this.#waiters.delete(resource);
        reject(signal?.reason);
      });
      this.#waiters.set(resource, line.add(admit));
    });
    return Math.max(0, this.progressAt - start);
  }

  leave(): void {
    for (const [resource, line] of this.#waiters) {
      for (const admit of line) {
        line.delete(admit);
        this.#waiters.delete(resource);
        if (line.size) this.#waiters.set(resource, line);
        admit();
        return;
      }
    }
    this.#free++;
  }
}
