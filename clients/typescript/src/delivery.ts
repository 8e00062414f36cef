import { inspect } from "node:util";
import { type Codec, Content } from "./content.js";
import type { Context } from "./context.js";
import { RetryLaterError, UnprocessableError } from "./errors.js";
import { traced } from "./tracing.js";
import type { Request } from "./transport.js";
import { nextTurn, renewal } from "./turns.js";
import { members, segment } from "./values.js";
import { Visibility } from "./visibility.js";
import { onAbort, Scope } from "./waiting.js";

export const BATCH_MAX = 100;

export interface MessageRow {
  id: string;
  receipt: string;
  attempt: number;
  fence: string;
  group?: string | null;
  attributes?: Record<string, string>;
  contentType?: string;
  body: string;
  visibilityMillis: number;
}

/** A delivery of a message. */
export class Message<T = unknown> extends Content<T> {
  readonly id: string;
  readonly attempt: number;
  /** A fencing token that increases with each delivery in the message's group. */
  readonly fence: bigint;
  readonly group: string | undefined;
  readonly attributes: Readonly<Record<string, string>>;
  readonly #work: AbortController;
  readonly #codec: Codec;

  constructor(row: MessageRow, work: AbortController, codec: Codec) {
    super(Buffer.from(row.body, "base64"), row.contentType ?? "");
    this.id = row.id;
    this.attempt = row.attempt;
    this.fence = BigInt(row.fence);
    this.group = row.group || undefined;
    this.attributes = row.attributes ?? {};
    this.#work = work;
    this.#codec = codec;
  }

  /** The result of the client's serializer, or else parsed JSON, a string or bytes, according to the media type. */
  override get value(): T {
    return this.#codec.decode(this) as T;
  }

  /** Aborts when the handler should stop: its delivery is ending, or it or the closing of its worker has timed out. */
  get signal(): AbortSignal {
    return this.#work.signal;
  }
}

/** The message is acknowledged if the handler returns, and fails if it throws. */
export type Handler<T = unknown> = (message: Message<T>) => unknown;

/** Keeps the message of a delivery hidden from the time it is added until it is removed. */
interface Extender {
  add(delivery: Delivery): void;
  remove(delivery: Delivery): void;
}

/** Runs the handler for one message, and keeps the message hidden meanwhile. */
export class Delivery {
  readonly #work = new AbortController();
  readonly visibility: Visibility;
  #state: "active" | "cancelled" | "timedOut" | "handled" = "active";
  #handling = false;

  /** @param requested when the receive was first sent */
  constructor(
    private readonly context: Context,
    private readonly extender: Extender,
    readonly queue: string,
    readonly row: MessageRow,
    requested: number,
  ) {
    const onLoss = (reason: unknown) => this.cancel("cannot be kept hidden", reason);
    this.visibility = new Visibility(row.visibilityMillis, requested, onLoss);
    extender.add(this);
  }

  /** Whether its handler is running. */
  get handling(): boolean {
    return this.#handling;
  }

  /**
   * Returns true if the message is to be acknowledged, and otherwise settles it.
   *
   * @param reported whether a node must learn of the start before the handler is called
   */
  async process(handler: Handler, timeout: number, stopping: AbortSignal, reported: boolean): Promise<boolean> {
    if (!stopping.aborted && this.#state === "active") {
      await (reported ? this.#reportStart() : this.visibility.verify());
      await nextTurn();
      this.visibility.watch();
    }
    if (stopping.aborted) this.#state = "cancelled";
    const failure = this.#state === "active" ? await this.#run(handler, timeout) : undefined;
    const state = this.#state;
    this.#state = "handled";
    this.visibility.stop();
    // A cancelled handler may have returned early.
    if (state === "cancelled") await this.settle("release");
    else if (state === "timedOut") await this.settle("fail", { reason: "the handler exceeded handlerTimeout" });
    else if (failure) await this.#fail(failure.error);
    return state === "active" && !failure;
  }

  /** Requests the handler to stop. If possible, the message stays hidden until it has. */
  cancel(why: string, reason: unknown, state: "cancelled" | "timedOut" = "cancelled"): void {
    if (this.#state !== "active") return;
    this.#state = state;
    if (!this.#handling) this.visibility.stop();
    this.#warn(this.#handling ? `${why}, so its handler is cancelled` : why, reason);
    this.#work.abort(reason);
  }

  /** Cancels the handler or keeps it from starting, because a node has reported the end of the delivery. */
  end(reason: unknown): void {
    this.extender.remove(this);
    this.cancel(this.#handling ? "cannot be kept hidden" : "is skipped, because its delivery has ended", reason);
  }

  /** Makes the expiry of this prefetched delivery count as a failure. If that fails, no handler may start. */
  async #reportStart(): Promise<void> {
    const visibility = this.row.visibilityMillis;
    const request: Request = {
      method: "PATCH",
      path: this.#path(),
      body: members({ visibility }),
      headers: { Prefer: "start" },
      heartbeat: visibility / 15,
      lane: "renewal",
    };
    try {
      await renewal(this.context.transport.send(request, this.#work.signal));
      this.visibility.confirm(request.sent ?? 0);
    } catch (error) {
      this.cancel("has no confirmation of its start", error);
    }
  }

  async #run(handler: Handler, timeout: number): Promise<{ error: unknown } | undefined> {
    const limit = timeout < Infinity ? new Scope(timeout) : undefined;
    onAbort(limit?.signal, () => {
      this.extender.remove(this);
      this.cancel("has exceeded handlerTimeout", limit?.signal.reason, "timedOut");
    });
    this.#handling = true;
    try {
      const message = new Message(this.row, this.#work, this.context.config.codec);
      const queueName = decodeURIComponent(this.queue.slice("queues/".length));
      await traced(queueName, message, () => handler(message));
      return undefined;
    } catch (error) {
      return { error };
    } finally {
      this.#handling = false;
      limit?.dispose();
    }
  }

  async settle(action: "ack" | "fail" | "release" | "dead", options: object = {}): Promise<void> {
    this.extender.remove(this);
    const path = this.#path();
    const request: Request =
      action === "ack"
        ? { method: "DELETE", path }
        : { method: "POST", path: `${path}/${action}`, body: members(options) };
    await this.context.transport
      .send({ ...request, lane: "completion", afterClose: true })
      .catch((error) => this.#warn("may be redelivered", error));
  }

  #fail(error: unknown): Promise<void> {
    if (error instanceof RetryLaterError) return this.settle("fail", { delay: error.delay });
    this.#warn("has failed", error);
    // The server rejects the half of a surrogate pair.
    const reason = `${error instanceof Error ? error : inspect(error)}`.slice(0, 255).toWellFormed();
    return this.settle(error instanceof UnprocessableError ? "dead" : "fail", { reason });
  }

  #path(): string {
    return `${this.queue}/receipts/${segment(this.row.receipt)}`;
  }

  #warn(what: string, error: unknown): void {
    this.context.config.warn(`message ${this.row.id} of ${this.queue} ${what}`, error);
  }
}
