import { clearInterval, setInterval } from "node:timers";
import type { Content } from "./content.js";
import { type Context, FAREWELL_MILLIS } from "./context.js";
import { isOutage } from "./errors.js";
import type { Request } from "./transport.js";
import { renewal } from "./turns.js";
import { ignore } from "./waiting.js";

/** The right to load one cache entry while other callers wait. It is renewed until `fill` or `release`. */
export class FillLease {
  readonly #id: string;
  readonly #request: Pick<Request, "path" | "headers">;
  readonly #timer: NodeJS.Timeout;
  #renewing = false;

  /**
   * @param write the request that stores the entry, without its body
   * @param header the response's `Fill-Lease`
   * @param signal ends the renewals, so that an abandoned loader does not hold up other callers
   */
  constructor(
    private readonly context: Context,
    private readonly write: Request,
    header: string,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.#id = header.replace(/;.*/, "");
    this.#request = { path: `${write.path}/fill-lease`, headers: { "Fill-Lease": this.#id } };
    const ttl = 1000 * (Number(/ttl=([\d.]+)/.exec(header)?.[1]) || 1);
    this.#timer = setInterval(() => void this.#renew(ttl), ttl / 3).unref();
  }

  /** Stores the value, or its absence, unless the entry has changed. A failure is only a warning. */
  async fill(body: Content | undefined): Promise<void> {
    const { write, context } = this;
    const ttl = !body && write.query?.ttl ? `; value-ttl=${write.query.ttl}` : "";
    try {
      await context.caches.send({
        ...write,
        body,
        query: body ? write.query : { absent: true },
        headers: { ...write.headers, "Fill-Lease": this.#id + ttl },
        accept: ["fill-lease-void"],
        lane: "fill",
      });
      clearInterval(this.#timer);
    } catch (error) {
      context.config.warn(`cannot store the loaded value of ${write.path}`, error);
      await this.release();
    }
  }

  /** Passes the lease to the next caller. */
  async release(): Promise<void> {
    clearInterval(this.#timer);
    await this.context.caches
      .send({ ...this.#request, method: "DELETE", timeout: FAREWELL_MILLIS, lane: "fill" })
      .catch(ignore);
  }

  /** Bypasses the circuit breaker, because a failed renewal costs at most a second load. */
  async #renew(timeout: number): Promise<void> {
    if (this.signal?.aborted) return clearInterval(this.#timer);
    if (this.#renewing) return;
    this.#renewing = true;
    try {
      await renewal(this.context.transport.send({ ...this.#request, method: "POST", timeout, lane: "fill" }));
    } catch (error) {
      // The lease is void, or the node is too old to renew it.
      if (!isOutage(error)) clearInterval(this.#timer);
    }
    this.#renewing = false;
  }
}
