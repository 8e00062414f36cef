import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "./config.js";
import { HoldfastError, hasCode, isOutage, UnavailableError } from "./errors.js";
import { Increments } from "./increments.js";
import { PendingDeletions } from "./pending-deletions.js";
import type { Reply, Request, Transport } from "./transport.js";
import { ignore, RETRY_MILLIS } from "./waiting.js";

/** With `cacheTimeout`, fails the requests to a cache at once from a timeout until a probe gets a response. */
export class CacheBreaker {
  readonly deletions: PendingDeletions;
  readonly increments: Increments;
  readonly #outages = new Map<string, unknown>();

  constructor(
    private readonly transport: Transport,
    private readonly config: Config,
  ) {
    this.deletions = new PendingDeletions((request) => this.send(request), config.warn);
    this.increments = new Increments(config.sharesRequests, (request, signal) => this.send(request, signal));
  }

  async send(request: Request, signal?: AbortSignal): Promise<Reply> {
    const { cacheTimeout, warn } = this.config;
    if (cacheTimeout === undefined) return this.transport.send(request, signal);
    const [, cache = "", , key = "holdfast-probe"] = request.path.split("/");
    const cause = this.#outages.get(cache);
    signal?.throwIfAborted();
    if (cause) throw new UnavailableError(`the cache ${cache} is unavailable, so the request was not sent`, { cause });
    const timeout = Math.min(request.timeout ?? Infinity, cacheTimeout);
    try {
      return await this.transport.send({ ...request, timeout }, signal);
    } catch (error) {
      if (isCacheOutage(error) && !this.#outages.has(cache)) {
        this.#outages.set(cache, error);
        warn(`requests to the cache ${cache} fail fast until it responds`, error);
        void this.#probe(`caches/${cache}/entries/${key}`, cacheTimeout).then(() => this.#outages.delete(cache));
      }
      throw error;
    }
  }

  /** Reads the entry that has failed. With `no-cache`, the node consults its leader instead of a copy. */
  async #probe(path: string, timeout: number): Promise<void> {
    const headers = { "Cache-Control": "no-cache" };
    const probe: Request = { method: "GET", path, headers, timeout, lane: "unlimited" };
    while (await this.transport.send({ ...probe }).then(ignore, isCacheOutage)) {
      await sleep(RETRY_MILLIS, undefined, { ref: false }); // an outage must not keep the process alive
    }
  }
}

/** A cache that throttles requests, cannot reach its backing store or fails on one request still serves hits. */
function isCacheOutage(error: unknown): boolean {
  if (!isOutage(error)) return false;
  const { cause } = error as Error;
  return !(cause instanceof HoldfastError && (cause.status === 429 || hasCode(cause, "store-unreachable", "internal")));
}
