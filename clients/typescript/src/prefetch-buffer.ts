import { clearTimeout, setTimeout } from "node:timers";
import type { Context } from "./context.js";
import { BATCH_MAX, type Delivery } from "./delivery.js";
import { hasCode } from "./errors.js";
import type { Request } from "./transport.js";
import { renewal } from "./turns.js";
import { members } from "./values.js";
import { now, RETRY_MILLIS } from "./waiting.js";

interface Settled {
  outcomes: { outcome: string }[];
}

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

  /** Returns all messages to their queue, without counting a failure. */
  async release(): Promise<void> {
    await Promise.all(batches(this.#deliveries.splice(0)).map(([queue, batch]) => this.#release(queue, batch)));
  }

  async #release(queue: string, batch: Delivery[]): Promise<void> {
    const body = { releases: batch.map(({ row }) => ({ receipt: row.receipt })) };
    const request: Request = { method: "POST", path: `${queue}/settle`, body, lane: "completion", afterClose: true };
    try {
      const { outcomes } = await this.context.transport.json<Settled>(request);
      const rest = batch.filter((_, index) => ["unavailable", "unknown"].includes(outcomes[index]?.outcome ?? ""));
      await Promise.all(rest.map((delivery) => delivery.settle("release")));
    } catch (error) {
      this.context.config.warn(`cannot release ${batch.length} messages of ${queue}`, error);
    }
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
    const sent = now();
    let queueLost = false;
    const response = await renewal(this.context.transport.json<Settled>(request)).catch((error) => {
      queueLost = hasCode(error, "queue-unknown");
      this.context.config.warn(`cannot keep the prefetched messages of ${queue} hidden`, error);
    });
    for (const [index, delivery] of batch.entries()) {
      const outcome = response?.outcomes[index]?.outcome;
      if (outcome === "done") delivery.visibility.confirm(sent);
      if (outcome !== "stale" && !queueLost) this.#exempt.delete(delivery);
      else if (this.#deliveries.includes(delivery)) delivery.skip();
    }
    this.#extendWithin(Math.max(RETRY_MILLIS, timeout / 10));
  }
}

/** After a subscription was renewed, its deliveries belong to several queues. */
function batches(deliveries: Delivery[]): [queue: string, batch: Delivery[]][] {
  const result: [string, Delivery[]][] = [];
  for (const delivery of deliveries) {
    const [queue, batch = []] = result.at(-1) ?? [];
    if (queue === delivery.queue && batch.length < BATCH_MAX) batch.push(delivery);
    else result.push([delivery.queue, [delivery]]);
  }
  return result;
}
