import { clearTimeout, setTimeout } from "node:timers";
import { inspect } from "node:util";
import { type Callbacks, requireFunction } from "./callbacks.js";
import type { CloseDeadline } from "./close-deadline.js";
import { Activity, type Context, FAREWELL_MILLIS } from "./context.js";
import { BATCH_MAX, Delivery, type Handler, type MessageRow } from "./delivery.js";
import { hasCode } from "./errors.js";
import { PrefetchBuffer } from "./prefetch-buffer.js";
import type { Route } from "./transport.js";
import { isTurnUsedUp, renewal } from "./turns.js";
import { type Duration, known, positiveInteger, timeLimit } from "./values.js";
import { now, pause, until } from "./waiting.js";

const PREFETCH_MAX = 1000;
/** Short enough to wait out on closing. An aborted poll could hide messages until their visibility timeout. */
const POLL_MILLIS = 2000;
/** How long an acknowledgement waits for those of other running handlers. */
const LINGER_MILLIS = 2;

export interface WorkerOptions {
  /** How many messages are handled at once. The default is 1. */
  concurrency?: number;
  /** How many further messages are received in advance, and wait for a free handler: 0 (the default) to 1,000. */
  prefetch?: number;
  /** After this time, a handler is cancelled and its message fails. The default is no limit. */
  handlerTimeout?: Duration;
}

/** The queue that a worker consumes. */
export interface Source {
  readonly path: string;
  /** Called before each receive. */
  prepare?(callbacks: Callbacks): Promise<void>;
  /** Called when the queue does not exist. */
  onMissing?(): void;
  /** Called when the worker has stopped. */
  dispose?(): Promise<void>;
}

interface Settled {
  outcomes?: { outcome: string }[];
  messages?: MessageRow[];
}

/**
 * Holds up to `concurrency + prefetch` messages. A receive carries the acknowledgements that made room for it.
 *
 * It holds at most one message of an ordered group, so neither a failure nor a release can reorder the group.
 */
export class Worker extends Activity {
  readonly #prefetched = new PrefetchBuffer(this.context);
  readonly #running = new Set<Delivery>();
  readonly #done: Delivery[] = [];
  readonly #route: Route = {};
  #idleHandlers = 0;
  #free = 0;
  #refillSize = 0;
  #requests = 0;
  #plainReceiveDue = 0;
  #linger: NodeJS.Timeout | undefined;

  private constructor(
    context: Context,
    private readonly source: Source,
    private readonly handler: Handler,
    private readonly handlerTimeout: number,
  ) {
    super(context, "Worker");
  }

  /** @internal */
  static async start<T>(
    context: Context,
    source: Source,
    handler: Handler<T>,
    options: WorkerOptions,
  ): Promise<Worker> {
    known(options, "concurrency", "prefetch", "handlerTimeout");
    const { concurrency = 1, prefetch = 0, handlerTimeout = Infinity } = options;
    requireFunction("the handler", handler);
    positiveInteger("concurrency", concurrency);
    if (!Number.isInteger(prefetch) || prefetch < 0 || prefetch > PREFETCH_MAX)
      throw new RangeError(`prefetch must be an integer from 0 to ${PREFETCH_MAX}, but is ${inspect(prefetch)}`);
    const timeout = timeLimit("handlerTimeout", handlerTimeout);
    if (!timeout) throw new RangeError("handlerTimeout must be positive");
    const worker = new Worker(context, source, handler as Handler, timeout);
    worker.#idleHandlers = concurrency;
    worker.#free = concurrency + prefetch;
    worker.#refillSize = Math.min(worker.#free / 2, BATCH_MAX);
    await worker.#exchange(0, true);
    return worker;
  }

  #dispatch(): void {
    clearTimeout(this.#linger);
    this.#linger = undefined;
    // A pending poll would receive the messages again.
    if (this.stopping.aborted && !this.#requests) void this.#releasePrefetched();
    // A refill does not wait, or each prefetched message could leave a poll behind when the queue is empty.
    while (this.#done.length && this.#prefetched.size) void renewal(this.#exchange(0));
    while (this.#done.length || (this.#free && !this.#requests && !this.stopping.aborted))
      void this.#exchange(POLL_MILLIS);
  }

  /** Only the first exchange throws, so that the caller learns of a wrong address, key or queue. */
  async #exchange(wait: number, first = false): Promise<void> {
    const done = this.#done.splice(0, BATCH_MAX);
    let count = this.stopping.aborted ? 0 : Math.min(this.#free, BATCH_MAX);
    this.#free -= count;
    this.#requests++;
    try {
      // A receive within a settlement prefers one shard, and could starve the others.
      if (done.length && (!count || now() >= this.#plainReceiveDue)) await this.#send(done, 0, 0);
      if (!count) return;
      await this.source.prepare?.(this.callbacks);
      const requested = now();
      for (const row of await this.#send(done, count, wait)) {
        const delivery = new Delivery(this.context, this.source.path, row, requested);
        if (this.#idleHandlers && !this.stopping.aborted) void this.#process(delivery);
        else this.#prefetched.add(delivery);
        count--;
      }
    } catch (error) {
      if (first && !hasCode(error, "queue-paused", "too-many-in-flight")) {
        void this.close();
        throw error;
      }
      if (hasCode(error, "queue-unknown")) this.source.onMissing?.();
      this.context.config.warn(`cannot receive from ${this.source.path}`, error);
      await Promise.all([pause(1000), ...done.map((delivery) => delivery.settle("ack"))]);
    } finally {
      this.#free += count;
      this.#requests--;
      this.#dispatch();
    }
  }

  /** Acknowledges and empties `done`, and returns the received messages. */
  async #send(done: Delivery[], max: number, wait: number): Promise<MessageRow[]> {
    const receive = max
      ? { max, wait: `${wait}ms`, onePerGroup: true, consumer: this.context.consumerName }
      : undefined;
    const acks = done.map((delivery) => delivery.row.receipt);
    if (!acks.length) this.#plainReceiveDue = now() + 1000;
    const { outcomes, messages } = await this.context.transport.json<Settled>({
      method: "POST",
      path: `${this.source.path}/${acks.length ? "settle" : "receive"}`,
      body: acks.length ? { acks, receive } : receive,
      headers: { Prefer: "base64, requeue" },
      retryHeaders: { Prefer: "base64, requeue, retry" },
      route: this.#route,
      wait,
      lane: "unlimited",
    });
    for (const [index, delivery] of done.splice(0).entries()) {
      if (["done", "already"].includes(outcomes?.[index]?.outcome ?? "")) continue;
      this.#running.add(delivery);
      void delivery.settle("ack").then(() => this.#running.delete(delivery));
    }
    return messages ?? [];
  }

  async #process(delivery: Delivery): Promise<void> {
    this.#idleHandlers--;
    this.#running.add(delivery);
    const { handler, callbacks } = this;
    const isolated: Handler = (message) => callbacks.run(() => handler(message));
    if (await delivery.process(isolated, this.handlerTimeout, this.stopping)) this.#done.push(delivery);
    this.#running.delete(delivery);
    this.#free++;
    this.#idleHandlers++;
    // If this handler has blocked the event loop, the next one would hold up the acknowledgement.
    const due = this.#prefetched.size ? this.#done.length >= this.#refillSize || isTurnUsedUp() : !this.#running.size;
    if (due) this.#dispatch();
    else this.#linger ??= setTimeout(() => this.#dispatch(), LINGER_MILLIS);
    const next = this.stopping.aborted ? undefined : this.#prefetched.take();
    if (next) void this.#process(next);
  }

  async #releasePrefetched(): Promise<void> {
    if (!this.#prefetched.size) return;
    this.#requests++;
    await this.#prefetched.release();
    this.#requests--;
    this.#dispatch();
  }

  protected async stop(deadline: CloseDeadline): Promise<void> {
    const isIdle = () => !this.#running.size && !this.#requests && !this.#done.length;
    this.#dispatch();
    await deadline.until(isIdle);
    void this.#releasePrefetched();
    for (const delivery of this.#running) delivery.cancel("has outlasted the timeout of close", this.stopping.reason);
    await until(isIdle, FAREWELL_MILLIS);
    await this.source.dispose?.();
  }
}
