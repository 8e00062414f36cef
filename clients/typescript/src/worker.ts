import { clearTimeout, setTimeout } from "node:timers";
import { inspect } from "node:util";
import { type Callbacks, requireFunction } from "./callbacks.js";
import { CLOSE_MILLIS, type CloseDeadline } from "./close-deadline.js";
import { Activity, type Context, FAREWELL_MILLIS } from "./context.js";
import { BATCH_MAX, Delivery, type Handler, type MessageRow } from "./delivery.js";
import { hasCode, OutcomeUnknownError } from "./errors.js";
import { VisibilityExtender } from "./extender.js";
import { type Settled, settleAll } from "./settlement.js";
import type { Request, Route } from "./transport.js";
import { isTurnUsedUp, renewal } from "./turns.js";
import { type Duration, known, positiveInteger, timeLimit } from "./values.js";
import { atMost, now, pause, until } from "./waiting.js";

const PREFETCH_MAX = 1000;
/** Short enough to wait out on closing. An aborted poll could hide messages until their visibility timeout. */
const POLL_MILLIS = 2000;
/** How long an acknowledgement waits for those of other running handlers. */
const LINGER_MILLIS = 2;
/** Beyond this, only full batches are sent, so that a slow cluster gets larger batches instead of more requests. */
const REQUESTS_MAX = 4;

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
  /** Called with the number of publications that the queue has missed, if any. */
  onSkipped?(count: string): void;
  /** Called when the queue does not exist. */
  onMissing?(): void;
  /** Called when the worker has stopped. */
  dispose?(): Promise<void>;
}

/**
 * Holds up to `concurrency + prefetch` messages. A receive carries the acknowledgements that made room for it.
 * While the queue has a backlog, a prefetching worker also receives without waiting for its other requests.
 *
 * It holds at most one message of an ordered group, so neither a failure nor a release can reorder the group.
 */
export class Worker extends Activity {
  readonly #extender = new VisibilityExtender(this.context);
  readonly #prefetched: Delivery[] = [];
  readonly #running = new Set<Delivery>();
  readonly #done: Delivery[] = [];
  readonly #route: Route = {};
  #idleHandlers = 0;
  #free = 0;
  #refillSize = 0;
  #requests = 0;
  #plainReceiveDue = 0;
  #backlog = false;
  #linger: NodeJS.Timeout | undefined;
  #progressAt = now();
  #progressCheck: NodeJS.Timeout | undefined;
  #stalled = false;

  private constructor(
    context: Context,
    private readonly source: Source,
    private readonly handler: Handler,
    private readonly handlerTimeout: number,
    private readonly prefetch: number,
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
    const worker = new Worker(context, source, handler as Handler, timeout, prefetch);
    worker.#idleHandlers = concurrency;
    worker.#free = concurrency + prefetch;
    worker.#refillSize = Math.min(worker.#free / 2, BATCH_MAX);
    await worker.#exchange([], true);
    return worker;
  }

  /** Returns how many messages the worker may receive now. */
  #room(): number {
    return this.stopping.aborted ? 0 : Math.max(0, this.#free - (this.#stalled ? this.prefetch : 0));
  }

  /** Returns whether a receive may start without acknowledgements, for which one request remains available. */
  #mayOverlap(): boolean {
    return this.#backlog && this.prefetch > 0 && this.#requests < REQUESTS_MAX - 1;
  }

  #dispatch(): void {
    clearTimeout(this.#linger);
    this.#linger = undefined;
    // A pending poll would receive the messages again.
    if ((this.#stalled || this.stopping.aborted) && !this.#requests) void this.#releasePrefetched();
    if (this.#done.length && this.#room() && this.#mayOverlap() && now() >= this.#plainReceiveDue)
      void this.#exchange([]);
    while (
      this.#done.length >= (this.#requests < REQUESTS_MAX ? 1 : BATCH_MAX) ||
      (this.#room() && !this.#requests) ||
      (this.#room() >= this.#refillSize && this.#mayOverlap())
    ) {
      const done = this.#done.splice(0, BATCH_MAX);
      void (done.length && this.#prefetched.length ? renewal(this.#exchange(done)) : this.#exchange(done));
    }
  }

  /** Only the first exchange throws, so that the caller learns of a wrong address, key or queue. */
  async #exchange(done: Delivery[], first = false): Promise<void> {
    for (const delivery of done) this.#extender.remove(delivery);
    // Only one request waits for messages, so that the others remain available for acknowledgements.
    const wait = first || this.#requests || (done.length && this.#prefetched.length) ? 0 : POLL_MILLIS;
    let count = Math.min(this.#room(), BATCH_MAX);
    this.#free -= count;
    this.#requests++;
    // A receive within a settlement prefers one shard, and could starve the others.
    const combined = done.length && count && now() < this.#plainReceiveDue;
    if (count && !combined) this.#plainReceiveDue = now() + 1000;
    try {
      if (done.length && !combined) await this.#send(done, 0, 0, false);
      if (!count) return;
      await this.source.prepare?.(this.callbacks);
      const requested = now();
      for (const row of await this.#send(done, count, wait, !first)) {
        const delivery = new Delivery(this.context, this.#extender, this.source.path, row, requested);
        if (this.#idleHandlers && !this.stopping.aborted) void this.#process(delivery);
        else this.#prefetched.push(delivery);
        count--;
      }
      this.#backlog = !count;
      this.#watchProgress();
    } catch (error) {
      this.#backlog = false;
      if (first && !hasCode(error, "queue-paused")) {
        void this.close();
        throw error;
      }
      if (hasCode(error, "queue-unknown")) this.source.onMissing?.();
      this.context.config.warn(`cannot receive from ${this.source.path}`, error);
      await Promise.all([pause(1000), settleAll(this.context, "acks", done)]);
    } finally {
      this.#free += count;
      this.#requests--;
      this.#dispatch();
    }
  }

  /** Acknowledges and empties `done`, and returns the received messages. */
  async #send(done: Delivery[], max: number, wait: number, persistent: boolean): Promise<MessageRow[]> {
    const receive = max
      ? { max, wait: `${wait}ms`, onePerGroup: true, consumer: this.context.consumerName }
      : undefined;
    const acks = done.map((delivery) => delivery.row.receipt);
    const prefer = this.prefetch && max ? "base64, requeue, prefetch" : "base64, requeue";
    const request: Request = {
      method: "POST",
      path: `${this.source.path}/${acks.length ? "settle" : "receive"}`,
      body: acks.length ? { acks, receive } : receive,
      headers: { Prefer: prefer },
      retryHeaders: { Prefer: `${prefer}, retry` },
      // Retries would occupy the requests of the acknowledgements that end this refusal.
      accept: ["too-many-in-flight"],
      route: this.#route,
      wait,
      lane: "unlimited",
    };
    const { outcomes, messages } = await (persistent ? this.#repeatUntilDefinite(request) : this.#post(request));
    const rest = done.splice(0).filter((_, index) => !["done", "already"].includes(outcomes?.[index]?.outcome ?? ""));
    if (rest.length) void this.#acknowledgeAgain(rest);
    return messages ?? [];
  }

  async #post(request: Request): Promise<Settled> {
    const { content, header } = await this.context.transport.send(request);
    const skipped = header("Holdfast-Skipped");
    if (skipped) this.source.onSkipped?.(skipped);
    return (content.data.length ? content.json() : {}) as Settled;
  }

  /** Only the same key returns the messages of a lost response. Otherwise, each would count a failure. */
  async #repeatUntilDefinite(request: Request): Promise<Settled> {
    for (;;) {
      try {
        return await this.#post(request);
      } catch (error) {
        if (!(error instanceof OutcomeUnknownError) || this.stopping.aborted) throw error;
        this.context.config.warn(`cannot receive from ${this.source.path}`, error);
        await pause(1000, this.stopping);
      }
    }
  }

  async #acknowledgeAgain(deliveries: Delivery[]): Promise<void> {
    for (const delivery of deliveries) this.#running.add(delivery);
    await settleAll(this.context, "acks", deliveries);
    for (const delivery of deliveries) this.#running.delete(delivery);
  }

  /** Stops prefetching once no handler has started or ended for a visibility timeout. */
  #watchProgress(): void {
    clearTimeout(this.#progressCheck);
    const visibility = this.#prefetched[0]?.row.visibilityMillis;
    if (visibility === undefined || this.#stalled || this.stopping.aborted) return;
    const remaining = this.#progressAt + visibility - now();
    if (remaining > 0) {
      this.#progressCheck = setTimeout(() => this.#watchProgress(), remaining).unref();
    } else {
      this.context.config.warn(
        `releasing the prefetched messages of ${this.source.path}, because its handlers are slow`,
      );
      this.#stalled = true;
      this.#dispatch();
    }
  }

  async #process(delivery: Delivery): Promise<void> {
    const began = now();
    this.#progressAt = began;
    this.#idleHandlers--;
    this.#running.add(delivery);
    const { handler, callbacks } = this;
    const isolated: Handler = (message) => callbacks.run("the handler", () => handler(message));
    // A crash counts only against reported deliveries, so that it buries none that merely waited.
    const reported = this.prefetch > 0 && delivery.row.attempt > 1;
    if (await delivery.process(isolated, this.handlerTimeout, this.stopping, reported)) {
      // The next message could crash the process while a reported one waits for its batch.
      if (reported) await delivery.settle("ack");
      else this.#done.push(delivery);
    }
    this.#progressAt = now();
    // If prefetching resumed between slow jobs, the repeated releases would use up `attemptsMax`.
    this.#stalled &&= this.#progressAt - began >= delivery.row.visibilityMillis;
    this.#running.delete(delivery);
    this.#free++;
    this.#idleHandlers++;
    // If this handler has blocked the event loop, the next one would hold up the acknowledgement.
    const due = this.#prefetched.length ? this.#done.length >= this.#refillSize || isTurnUsedUp() : !this.#running.size;
    if (due) this.#dispatch();
    else this.#linger ??= setTimeout(() => this.#dispatch(), LINGER_MILLIS);
    const next = this.stopping.aborted ? undefined : this.#prefetched.shift();
    if (next) void this.#process(next);
  }

  async #releasePrefetched(): Promise<void> {
    if (!this.#prefetched.length) return;
    this.#requests++;
    const deliveries = this.#prefetched.splice(0);
    for (const delivery of deliveries) this.#extender.remove(delivery);
    await settleAll(this.context, "releases", deliveries);
    this.#free += deliveries.length;
    this.#requests--;
    this.#dispatch();
  }

  protected async stop(deadline: CloseDeadline): Promise<void> {
    const isIdle = () => !this.#running.size && !this.#requests && !this.#done.length;
    let handledAt = now();
    clearTimeout(this.#progressCheck);
    this.#dispatch();
    await deadline.until(() => {
      if (this.#running.values().some((delivery) => delivery.handling)) handledAt = now();
      // An unlimited wait is for handlers, and not for a silent cluster.
      else deadline.limit(CLOSE_MILLIS);
      return isIdle();
    });
    const farewellEnd = Math.max(deadline.end, handledAt + FAREWELL_MILLIS);
    void this.#releasePrefetched();
    for (const delivery of this.#running) delivery.cancel("has outlasted the timeout of close", this.stopping.reason);
    await until(isIdle, farewellEnd - now());
    for (const delivery of this.#done) this.#extender.remove(delivery);
    if (this.source.dispose) await atMost(Math.min(FAREWELL_MILLIS, farewellEnd - now()), this.source.dispose());
  }
}
