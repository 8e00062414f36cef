import { AsyncLocalStorage } from "node:async_hooks";
import { MISSES } from "./cache-batches.js";
import type { CacheBreaker } from "./cache-breaker.js";
import { rejectDeferred } from "./callbacks.js";
import type { Content } from "./content.js";
import type { Context } from "./context.js";
import type { CopyReads } from "./copy-reads.js";
import type { Lookup } from "./copy-table.js";
import { entryOfReply } from "./entry.js";
import { isOutage } from "./errors.js";
import { FillLease } from "./fill-lease.js";
import { FillWaiter } from "./fill-waiter.js";
import type { Reply, Request } from "./transport.js";
import { ignore, now, pause, RETRY_MILLIS } from "./waiting.js";

/** Does not wait for another caller's loader, which would occupy the place of an ordinary request. */
const FIRST_READ: Partial<Request> = { headers: { Prefer: "wait=0" } };
const FILL_WAIT: Partial<Request> = { headers: { Prefer: "wait=5" }, wait: 5000, lane: "fillWait" };
const STALE_READ: Partial<Request> = { headers: { "Cache-Control": "max-stale" } };
const LONG_WAIT_MILLIS = 20_000;

interface Load {
  /** Undefined if the load has no lease, or has ended. */
  context: Context | undefined;
  path: string;
}

const enclosingLoads = new AsyncLocalStorage<Load[]>();

/** One call of `getOrLoad`, which reads an entry, waits for another caller's load of it, or loads it. */
export class CacheLoad {
  readonly #waiter = new FillWaiter();
  #copy: Lookup | undefined;

  /**
   * @param cache the path of the cache
   * @param key the stored key
   * @param write the request that stores the entry, without its body
   */
  constructor(
    private readonly context: Context,
    private readonly breaker: CacheBreaker,
    private readonly copies: CopyReads | undefined,
    private readonly cache: string,
    private readonly key: string,
    private readonly write: Request,
    private readonly signal: AbortSignal | undefined,
  ) {}

  async run(load: () => unknown): Promise<unknown> {
    const { codec } = this.context.config;
    // A nested call would wait for its own lease.
    const reply = this.#holdsLease(enclosingLoads.getStore()?.at(-1))
      ? undefined
      : await this.#awaitEntry().catch((error) => this.#bypassInOutage(error));
    if (this.#copy) return this.#copy.entry?.value;
    if (!reply && this.#waiter.shared) {
      const { body } = this.#waiter.shared;
      return body && codec.decode(codec.encode(body)); // a copy, because bytes are mutable
    }
    if (!reply) {
      const value = await runLoader({ context: undefined, path: this.write.path }, load);
      return value === undefined ? value : codec.decode(codec.encode(value));
    }
    const lease = reply.header("Fill-Lease");
    if (lease) return this.#load(lease, load);
    const entry = entryOfReply(codec, reply);
    this.copies?.record(this.key, entry);
    return entry?.value;
  }

  #holdsLease(load: Load | undefined): boolean {
    return load?.context === this.context && load.path === this.write.path;
  }

  /** Returns undefined if there is a local copy, a load was shared with this caller, or the cache must be bypassed. */
  async #awaitEntry(): Promise<Reply | undefined> {
    const { context, key, signal } = this;
    const { path } = this.write;
    await this.breaker.deletions.complete(this.cache, [key], signal);
    const copy = await this.copies?.read(key, signal);
    if (copy?.isAbsent || copy?.entry?.stale === false) {
      this.#copy = copy;
      return undefined;
    }
    do {
      const read = (ended: AbortSignal | undefined) => this.#read(FIRST_READ, ended);
      const reading = context.config.sharesRequests ? context.firstReads.read(path, read, signal) : read(signal);
      const reply = conclusive(await reading);
      if (reply || this.#waiter.shared) return reply;
      // An outer loader may be waiting for this call, or may only have started it in the background.
      if (enclosingLoads.getStore()?.some((load) => this.#holdsLease(load))) {
        return conclusive(await this.#read(FILL_WAIT));
      }
      const poller = context.fillPollers.get(path);
      if (!poller) return this.#poll();
      await this.#waiter.follow(poller, signal);
    } while (!this.#waiter.shared);
    return undefined;
  }

  async #poll(): Promise<Reply> {
    const { fillPollers, config } = this.context;
    const { path } = this.write;
    fillPollers.set(path, this.#waiter);
    try {
      for (let warnAt = now() + LONG_WAIT_MILLIS; ; await pause(RETRY_MILLIS, this.signal)) {
        const reply = conclusive(await this.#read(FILL_WAIT));
        if (reply) return reply;
        if (now() >= warnAt) {
          warnAt = Infinity;
          config.warn(`still waiting for another load of ${path}; check that its loader is not blocked`);
        }
      }
    } finally {
      fillPollers.delete(path);
      this.#waiter.wakeFollowers();
    }
  }

  #bypassInOutage(error: unknown): undefined {
    if (this.context.config.cacheTimeout === undefined || !isOutage(error)) throw error;
  }

  /** Returns the loaded value even if it is outdated or cannot be stored. */
  async #load(header: string, load: () => unknown): Promise<unknown> {
    const { context, write } = this;
    const { codec, warn } = context.config;
    const lease = new FillLease(context, write, header, this.signal);
    let value: unknown;
    let body: Content | undefined;
    try {
      value = await runLoader({ context, path: write.path }, load);
      body = value === undefined ? undefined : codec.encode(value);
    } catch (error) {
      await lease.release();
      if (value !== undefined) throw error; // a stale value must not hide that the new one cannot be encoded
      const stale = await this.#read(STALE_READ).then((reply) => entryOfReply(codec, reply), ignore);
      if (!stale) throw error;
      warn(`the loader of ${write.path} has failed, so the stored value is returned`, error);
      return stale.value;
    }
    await lease.fill(body);
    this.#waiter.share(body && codec.encode(body)); // a copy, because this caller may change its bytes
    return body && codec.decode(body);
  }

  #read(mode: Partial<Request>, signal = this.signal): Promise<Reply> {
    return this.breaker.send({ method: "GET", path: this.write.path, accept: MISSES, ...mode }, signal);
  }
}

/** Returns a reply with an entry, its recorded absence, or the lease to load it; undefined if another caller has that. */
function conclusive(reply: Reply): Reply | undefined {
  return reply.header("Fill-Lease") || reply.code !== "entry-unknown" ? reply : undefined;
}

/** Marks the asynchronous context of the loader. Work that the loader starts inherits it, and can outlive the load. */
async function runLoader(load: Load, loader: () => unknown): Promise<unknown> {
  try {
    const value = await enclosingLoads.run([...(enclosingLoads.getStore() ?? []), load], loader);
    rejectDeferred("the loader", value);
    return value;
  } finally {
    load.context = undefined;
  }
}
