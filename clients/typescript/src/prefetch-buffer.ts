import { clearTimeout, setTimeout } from "node:timers";
import type { Context } from "./context.js";
import type { Delivery } from "./delivery.js";
import { hasCode } from "./errors.js";
import { batches, type Settled } from "./settlement.js";
import type { Request } from "./transport.js";
import { renewal } from "./turns.js";
import { members } from "./values.js";
import { now, RETRY_MILLIS } from "./waiting.js";

/**
 * Holds the deliveries that wait for a handler, and extends them in batches. If that fails, a delivery makes its own
 * extension before its handler starts, and is skipped unless that succeeds.
 */
export class PrefetchBuffer {
  readonly #deliveries: Delivery[] = [];
  /** The deliveries that have ended, or whose extension is in progress. */
  readonly #exempt = new WeakSet<Delivery>();
  #timer: NodeJS.Timeout | undefined;
  #timerDue = Infinity;

  constructor(private readonly context: Context) {}

  get size(): number {
    return this.#deliveries.length;
  }

  add(delivery: Delivery): void {
    this.#deliveries.push(delivery);
    this.#extendWithin(delivery.visibility.untilDue());
  }

  take(): Delivery | undefined {
    return this.#deliveries.shift();
  }

  /** Returns the visibility timeout of the next message, if there is one. */
  get visibilityMillis(): number | undefined {
    return this.#deliveries[0]?.row.visibilityMillis;
  }

  takeAll(): Delivery[] {
    return this.#deliveries.splice(0);
  }

  #extendWithin(time: number): void {
    const due = Math.ceil(now() + time);
    if (due >= this.#timerDue) return;
    clearTimeout(this.#timer);
    this.#timerDue = due;
    this.#timer = setTimeout(() => this.#extendDue(), Math.max(1, time)).unref();
  }

  #extendDue(): void {
    this.#timerDue = Infinity;
    const dueSoon: Delivery[] = [];
    for (const delivery of this.#deliveries.filter((each) => !this.#exempt.has(each))) {
      const time = delivery.visibility.untilDue();
      if (time < delivery.row.visibilityMillis / 6) dueSoon.push(delivery);
      else this.#extendWithin(time);
    }
    for (const [queue, batch] of batches(dueSoon)) void this.#extend(queue, batch);
  }

  async #extend(queue: string, batch: Delivery[]): Promise<void> {
    for (const delivery of batch) this.#exempt.add(delivery);
    const rows = batch.map(({ row }) => row);
    const body = { extends: rows.map((row) => members({ receipt: row.receipt, visibility: row.visibilityMillis })) };
    const timeout = Math.min(...rows.map((row) => row.visibilityMillis));
    const request: Request = { method: "POST", path: `${queue}/settle`, body, timeout, lane: "renewal" };
    request.heartbeat = timeout / 15;
    let queueLost = false;
    const response = await renewal(this.context.transport.json<Settled>(request)).catch((error) => {
      queueLost = hasCode(error, "queue-unknown");
      this.context.config.warn(`cannot keep the prefetched messages of ${queue} hidden`, error);
    });
    for (const [index, delivery] of batch.entries()) {
      const outcome = response?.outcomes?.[index]?.outcome;
      if (outcome === "done") delivery.visibility.confirm(request.sent ?? 0);
      if (outcome !== "stale" && !queueLost) this.#exempt.delete(delivery);
      else if (this.#deliveries.includes(delivery)) delivery.skip();
    }
    this.#extendWithin(Math.max(RETRY_MILLIS, timeout / 10));
  }
}
