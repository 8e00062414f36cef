import { inspect } from "node:util";
import type { Context } from "./context.js";
import { HoldfastError, hasCode, RetryLaterError, UnprocessableError } from "./errors.js";
import type { Request } from "./transport.js";
import { Content, members, segment } from "./values.js";
import { now } from "./waiting.js";

export interface MessageRow {
  id: string;
  receipt: string;
  attempt: number;
  fence: string;
  group?: string | null;
  attributes?: Record<string, string>;
  contentType?: string;
  body: string;
  bodyEncoding: string;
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

  constructor(row: MessageRow, work: AbortController) {
    super(Buffer.from(row.body, "base64"), row.contentType ?? "");
    this.id = row.id;
    this.attempt = row.attempt;
    this.fence = BigInt(row.fence);
    this.group = row.group || undefined;
    this.attributes = row.attributes ?? {};
    this.#work = work;
  }

  /** Aborts when the handler should stop: the delivery has ended, or the time to close has run out. */
  get signal(): AbortSignal {
    return this.#work.signal;
  }
}

/** The message is acknowledged if the handler returns, and fails if it throws. */
export type Handler<T = unknown> = (message: Message<T>) => unknown;

/** Runs the handler for one message, and keeps the message hidden meanwhile. */
export class Delivery {
  readonly #work = new AbortController();
  #cancelled = false;
  /** Set for as long as the message is to stay hidden. */
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly context: Context,
    private readonly queue: string,
    readonly row: MessageRow,
  ) {
    if (row.bodyEncoding !== "base64")
      throw new HoldfastError("the node does not return exact bodies; upgrade it", "not-supported");
  }

  /** Returns true if the message is to be acknowledged, and otherwise settles it. */
  async process(handler: Handler): Promise<boolean> {
    this.#scheduleExtension(now());
    let failure: { error: unknown } | undefined;
    try {
      await handler(new Message(this.row, this.#work));
    } catch (error) {
      failure = { error };
    }
    this.#stopExtending();
    // A cancelled handler may have returned early.
    if (this.#cancelled) await this.settle("release");
    else if (failure) await this.#fail(failure.error);
    return !this.#cancelled && !failure;
  }

  cancel(reason: unknown): void {
    if (!this.#timer) return;
    this.#cancelled = true;
    this.#stopExtending();
    this.#work.abort(reason);
  }

  async settle(action: "ack" | "fail" | "release" | "dead", options: object = {}): Promise<void> {
    const path = this.#path();
    const request: Request =
      action === "ack"
        ? { method: "DELETE", path }
        : { method: "POST", path: `${path}/${action}`, body: members(options) };
    await this.context.transport.send(request).catch((error) => this.#warn("may be redelivered", error));
  }

  #fail(error: unknown): Promise<void> {
    if (error instanceof RetryLaterError) return this.settle("fail", { delay: error.delay });
    this.#warn("has failed", error);
    // The server rejects the half of a surrogate pair, which the round trip replaces.
    const reason = Buffer.from(`${error instanceof Error ? error : inspect(error)}`.slice(0, 255)).toString();
    return this.settle(error instanceof UnprocessableError ? "dead" : "fail", { reason });
  }

  #scheduleExtension(since: number): void {
    this.#timer = setTimeout(() => void this.#extend(), Math.max(1, since + this.row.visibilityMillis / 3 - now()));
  }

  #stopExtending(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  async #extend(): Promise<void> {
    const sent = now();
    const visibility = this.row.visibilityMillis;
    try {
      await this.context.transport.send({
        method: "PATCH",
        path: this.#path(),
        body: members({ visibility }),
        timeout: visibility,
      });
    } catch (error) {
      if (this.#timer) this.#warn("cannot be kept hidden", error);
      if (hasCode(error, "stale-receipt")) this.cancel(error);
    }
    if (this.#timer) this.#scheduleExtension(sent);
  }

  #path(): string {
    return `${this.queue}/receipts/${segment(this.row.receipt)}`;
  }

  #warn(what: string, error: unknown): void {
    this.context.config.warn(`message ${this.row.id} of ${this.queue} ${what}`, error);
  }
}
