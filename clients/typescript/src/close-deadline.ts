import { now, until } from "./waiting.js";

export const CLOSE_MILLIS = 10_000;

/** When a close stops waiting. The first call of `close` sets it, and a later one can limit an unlimited wait. */
export class CloseDeadline {
  #end: number | undefined;

  get end(): number {
    return this.#end ?? Infinity;
  }

  limit(timeout: number | undefined): void {
    this.#end ??= now() + (timeout ?? CLOSE_MILLIS);
    if (this.#end === Infinity && timeout !== undefined) this.#end = now() + timeout;
  }

  until(condition: () => boolean): Promise<void> {
    return until(() => condition() || now() >= this.end, Infinity);
  }

  /** Stops waiting for the work at the deadline. The work continues. */
  async waitFor(work: Promise<unknown>): Promise<void> {
    let ended = false;
    await Promise.race([work, this.until(() => ended)]).finally(() => {
      ended = true;
    });
  }
}
