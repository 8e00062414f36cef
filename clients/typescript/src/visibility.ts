import { clearTimeout, setTimeout } from "node:timers";
import { HoldfastError, hasCode } from "./errors.js";
import type { Request, Transport } from "./transport.js";
import { renewal } from "./turns.js";
import { members } from "./values.js";
import { now, pause, RETRY_MILLIS, ResponseScope } from "./waiting.js";

const FIRST_EXTENSION_MILLIS = 5000;

/** Keeps a message hidden. That is certain for four fifths of the timeout after a confirmed request was sent. */
export class Visibility {
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;
  #extension: ResponseScope | undefined;

  /**
   * @param confirmed when the receive was first sent
   * @param onLoss called before another consumer can receive the message
   */
  constructor(
    private readonly transport: Transport,
    private readonly receiptPath: string,
    private readonly timeout: number,
    private confirmed: number,
    private readonly onLoss: (reason: unknown) => void,
  ) {}

  /** Resolves when a handler may start. After a long poll, the delivery's age is unknown until it is extended. */
  async start(): Promise<void> {
    if (this.untilDue() > 0) this.#schedule();
    else await this.#extend(Math.max(this.timeout, FIRST_EXTENSION_MILLIS));
  }

  /** Like `start`, but always extends, so that the expiry of this prefetched delivery counts as a failure. */
  reportStart(limit: number): Promise<void> {
    return this.#extend(limit, { Prefer: "start" });
  }

  /** Reads the clock, because the event loop may have been blocked. */
  check(): void {
    if (this.#remaining() <= 0) this.#lose();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#extension?.abort();
  }

  /** Records an extension that was part of a batch. */
  confirm(sent: number): void {
    this.confirmed = Math.max(this.confirmed, sent);
  }

  /** Returns the time until the next extension is due. */
  untilDue(): number {
    return this.confirmed + this.timeout / 3 - now();
  }

  #remaining(): number {
    return this.confirmed + this.timeout * 0.8 - now();
  }

  /** The timer does not keep the process alive for a handler that can never end. */
  #schedule(): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(() => void this.#extend(this.#remaining()), Math.max(1, this.untilDue())).unref();
  }

  async #extend(limit: number, headers = {}, overdue = false): Promise<void> {
    const scope = new ResponseScope(limit);
    this.#extension = scope;
    let failure: unknown;
    try {
      while (!scope.signal.aborted) {
        const request: Request = {
          method: "PATCH",
          path: this.receiptPath,
          body: members({ visibility: this.timeout }),
          headers,
          timeout: Math.max(this.timeout, limit),
          heartbeat: this.timeout / 15,
          lane: "renewal",
          afterClose: true,
        };
        try {
          await renewal(this.transport.send(request, scope.signal));
          this.confirmed = request.sent ?? this.confirmed;
          return this.#schedule();
        } catch (error) {
          if (!scope.signal.aborted) failure = error;
          if (hasCode(error, "stale-receipt")) break;
        }
        await pause(RETRY_MILLIS, scope.signal);
      }
      this.#lose(failure);
      // The message may still be hidden, and should remain so until the cancelled handler has ended.
      if (!overdue && !this.#stopped && !hasCode(failure, "stale-receipt")) void this.#extend(this.timeout, {}, true);
    } finally {
      scope.dispose();
    }
  }

  #lose(cause?: unknown): void {
    if (this.#stopped) return;
    const message = "no node extended the visibility timeout in time";
    this.onLoss(hasCode(cause, "stale-receipt") ? cause : new HoldfastError(message, "delivery-lost", {}, { cause }));
  }
}
