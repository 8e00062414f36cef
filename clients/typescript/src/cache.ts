import { AsyncLocalStorage } from "node:async_hooks";
import { CacheBatches, type FoundItem, listOf, MISSES } from "./cache-batches.js";
import { CacheBreaker } from "./cache-breaker.js";
import { storedKey } from "./cache-keys.js";
import { rejectDeferred, requireFunction } from "./callbacks.js";
import { owned } from "./connections.js";
import { type Codec, Content } from "./content.js";
import { type Context, Handle } from "./context.js";
import { isOutage } from "./errors.js";
import { FillLease } from "./fill-lease.js";
import { FillWaiter } from "./fill-waiter.js";
import { fence, type Guarded } from "./grants.js";
import type { Reply, Request } from "./transport.js";
import { type Duration, known, members, type Patch, requireOptions, textOf } from "./values.js";
import { type Abortable, ignore, now, pause, RETRY_MILLIS } from "./waiting.js";

const KEYS_PER_PAGE = 500;
/** Does not wait for another caller's loader, which would occupy the place of an ordinary request. */
const FIRST_READ: Partial<Request> = { headers: { Prefer: "wait=0" } };
const FILL_WAIT: Partial<Request> = { headers: { Prefer: "wait=5" }, wait: 5000, lane: "fillWait" };
const LONG_WAIT_MILLIS = 20_000;
const STALE_READ: Partial<Request> = { headers: { "Cache-Control": "max-stale" } };

export interface CacheSettings {
  ttl?: Duration;
  staleWhileRevalidate?: Duration;
  staleIfError?: Duration;
  jitter?: number;
  negativeTtl?: Duration;
  maxBytes?: number;
  eviction?: "use" | "written" | "none";
  copies?: "all" | "leader-region";
  clientCopies?: boolean;
  backing?: "none" | "redis";
}

export interface EntryOptions extends Abortable {
  /** Must be positive; `Infinity` for no expiry. The default is that of the cache. */
  ttl?: Duration;
  tags?: readonly string[];
}

export interface DeleteOptions extends Guarded, Abortable {
  ifVersion?: bigint;
}

export interface SetOptions extends EntryOptions, DeleteOptions {
  ifAbsent?: boolean;
}

/** An entry of a batch. Its options override those of the batch. */
export interface BatchEntry<T = unknown> extends Omit<EntryOptions, "signal"> {
  key: string;
  value: T | Content;
}

interface KeyPage {
  keys: { key: string; state: string }[];
  cursor: string | null;
}

interface View {
  state: string;
  entries: { key: string; version: string; value: string; contentType?: string; stale: boolean }[];
}

interface Load {
  /** Undefined if the load has no lease, or has ended. */
  context: Context | undefined;
  path: string;
}

const enclosingLoads = new AsyncLocalStorage<Load[]>();

export class Entry<T = unknown> extends Content<T> {
  readonly #codec: Codec;

  constructor(
    codec: Codec,
    data: Uint8Array,
    contentType: string,
    readonly version: bigint,
    readonly stale = false,
  ) {
    super(data, contentType);
    this.#codec = codec;
  }

  /** The result of the client's serializer, or else parsed JSON, a string or bytes, according to the media type. */
  override get value(): T {
    return this.#codec.decode(this) as T;
  }
}

export class Cache<T = unknown> extends Handle {
  #breaker = this.context.caches;

  /**
   * Creates the cache unless it exists, and returns whether it did. An existing cache keeps its settings, and is refused
   * if it could lose entries that this one would not.
   */
  create(settings: CacheSettings = {}): Promise<boolean> {
    return this.context.create(this.path, settings);
  }

  /** Creates the cache or replaces all its settings. */
  define(settings: CacheSettings): Promise<void> {
    return this.context.define(this.path, settings);
  }

  /** Changes the given settings, and keeps the others. `null` restores a default. */
  update(changes: Patch<CacheSettings>): Promise<void> {
    return this.context.update(this.path, changes);
  }

  async get(key: string, options: Abortable = {}): Promise<Entry<T> | undefined> {
    const { signal } = known(options, "signal");
    return this.#entryOf(await this.#afterDeletion(key, signal, () => this.#read(this.#at(key), {}, signal)));
  }

  /** Stores a value. Returns false if `ifAbsent` or `ifVersion` prevented that. */
  async set(key: string, value: T | Content, options: SetOptions = {}): Promise<boolean> {
    const { ttl, tags, ifAbsent, ...rest } = requireOptions(options, 'options, such as { ttl: "5m" }');
    const request = this.#write(key, ttl, tags);
    if (ifAbsent) request.headers = { ...request.headers, "If-None-Match": "*" };
    request.body = this.context.config.codec.encode(value);
    return this.#afterDeletion(key, rest.signal, () => this.#change(request, rest));
  }

  /**
   * Deletes the entry, if any. Returns false if `ifVersion` prevented that. Without a condition, the client repeats a
   * deletion that fails in an outage.
   */
  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    const request: Request = { method: "DELETE", path: this.#at(key) };
    const { ifVersion, guard, signal } = known(options, "ifVersion", "guard", "signal");
    if (ifVersion === undefined && !guard) return this.#track(key, this.#change(request, options));
    return this.#afterDeletion(key, signal, () => this.#change(request, options));
  }

  /** Deletes the entry, and returns whether it existed. A missing entry costs a second request. */
  async remove(key: string, options: Abortable = {}): Promise<boolean> {
    const request: Request = { method: "DELETE", path: this.#at(key) };
    const ifPresent = { ...request, headers: { "If-Match": "*" } };
    if (await this.#track(key, this.#change(ifPresent, known(options, "signal")))) return true;
    await this.#track(key, this.#change(request, options)); // only an unconditional delete voids a running load
    return false;
  }

  /** Returns the entries that exist, in the order of the keys. They are not a consistent snapshot. */
  async getMany(keys: Iterable<string>, options: Abortable = {}): Promise<Map<string, Entry<T>>> {
    const entries = new Map<string, Entry<T>>();
    for (const [key, item] of await this.#batches(options).read(keys)) {
      entries.set(key, entryOf(this.context.config.codec, { ...item, stale: (item.remainingMillis ?? 1) <= 0 }));
    }
    return entries;
  }

  /**
   * Stores the entries independently of each other; of two with the same key, the last. Throws `BatchError` if some
   * are refused. Those keep their previous values.
   */
  async setMany(entries: Iterable<BatchEntry<T>>, options: EntryOptions = {}): Promise<void> {
    const { signal, ...defaults } = known(options, "ttl", "tags", "signal");
    const writes = listOf("the entries", entries).map((entry) => {
      const { key, value, ttl = defaults.ttl, tags = defaults.tags } = known(entry, "key", "value", "ttl", "tags");
      return {
        key,
        content: this.context.config.codec.encode(value),
        fields: members({ ttl, tags: requireTags(tags).map(String) }),
      };
    });
    await this.#batches({ signal }).write(writes);
  }

  /** Deletes the entries, and returns the keys of those that existed. */
  async deleteMany(keys: Iterable<string>, options: Abortable = {}): Promise<Set<string>> {
    return this.#batches(options).delete(keys);
  }

  /** Deletes the entries whose stored keys have the prefix, and returns their number. Concurrent writes may remain. */
  async deletePrefix(prefix: string, options: Abortable = {}): Promise<number> {
    const { signal } = known(options, "signal");
    const query = { prefix: textOf("the prefix", prefix) };
    for (let count = 0; ;) {
      const { content } = await this.#breaker.send({ method: "DELETE", path: `${this.path}/entries`, query }, signal);
      const { deleted, more } = content.json() as { deleted: number; more: boolean };
      count += deleted;
      if (!more) return count;
    }
  }

  /** Deletes all entries. */
  async clear(options: Abortable = {}): Promise<void> {
    await this.#breaker.send({ method: "POST", path: `${this.path}/clear` }, known(options, "signal").signal);
  }

  /** Yields the stored keys that have the prefix, in order. A long key appears as its digest. */
  async *keys(prefix = "", options: Abortable = {}): AsyncGenerator<string, void> {
    const { signal } = known(options, "signal");
    let query: Request["query"] = { prefix: textOf("the prefix", prefix), limit: KEYS_PER_PAGE };
    await this.#breaker.deletions.complete(this.path, undefined, signal);
    for (;;) {
      const { content } = await this.#breaker.send({ method: "GET", path: `${this.path}/entries`, query }, signal);
      const { keys, cursor } = content.json() as KeyPage;
      for (const { key, state } of keys) if (state === "present") yield key;
      if (!cursor) return;
      query = { ...query, cursor };
    }
  }

  /** Adds to a counter atomically, and returns its value. The options apply to a new counter. */
  async increment(key: string, by: number | bigint = 1, options: EntryOptions = {}): Promise<bigint> {
    const { ttl, tags, signal } = known(options, "ttl", "tags", "signal");
    const write = this.#write(key, ttl, tags);
    const request: Request = { ...write, method: "POST", path: `${write.path}/increment`, body: { by: String(by) } };
    const { content } = await this.#afterDeletion(key, signal, () => this.#breaker.send(request, signal));
    return BigInt((content.json() as { value: string }).value);
  }

  /** Restarts the lifetime of an entry, and keeps its value and tags. Returns false if it is missing or stale. */
  async touch(key: string, options: Omit<EntryOptions, "tags"> = {}): Promise<boolean> {
    const { ttl, signal } = known(options, "ttl", "signal");
    const write = this.#write(key, ttl);
    const request: Request = { ...write, method: "POST", path: `${write.path}/touch`, accept: ["entry-unknown"] };
    return !(await this.#afterDeletion(key, signal, () => this.#breaker.send(request, signal))).code;
  }

  /** Deletes all entries that have one of the tags. */
  async purge(...tags: string[]): Promise<void> {
    const purging = this.#breaker.send({ method: "POST", path: `${this.path}/purge`, body: { tags } });
    await this.#breaker.deletions.track(this.path, "tags", tags, purging);
  }

  /**
   * Returns the decoded value. On a miss, one caller in the cluster loads it, and the others wait. A loader returns
   * `undefined` to record that there is no value. If it fails, a stale value is returned while the cache retains one.
   * Without a serializer, the result is the JSON form of the loaded value.
   */
  async getOrLoad<V extends T | undefined>(
    key: string,
    load: () => V | Promise<V>,
    options: EntryOptions = {},
  ): Promise<V> {
    const { ttl, tags, signal } = known(options, "ttl", "tags", "signal");
    requireFunction("the loader", load);
    const write = this.#write(key, ttl, tags);
    const { codec } = this.context.config;
    const waiter = new FillWaiter();
    const awaitEntry = () => this.#awaitEntry(write.path, waiter, signal);
    // A nested call would wait for its own lease.
    const reply = this.#holdsLease(enclosingLoads.getStore()?.at(-1), write.path)
      ? undefined
      : await this.#afterDeletion(key, signal, awaitEntry).catch((error) => this.#bypassInOutage(error));
    if (!reply && waiter.shared) {
      const { body } = waiter.shared;
      return (body && codec.decode(codec.encode(body))) as V; // a copy, because bytes are mutable
    }
    if (!reply) {
      const value = await runLoader({ context: undefined, path: write.path }, load);
      return (value === undefined ? value : codec.decode(codec.encode(value))) as V;
    }
    const lease = reply.header("Fill-Lease");
    return (lease ? await this.#load(write, lease, waiter, load, signal) : this.#entryOf(reply)?.value) as V;
  }

  /** @internal Returns a handle for an adapter, whose requests have this limit if the client has no `cacheTimeout`. */
  withDefaultTimeout(cacheTimeout: number): Cache<T> {
    const { config, transport } = this.context;
    if (config.cacheTimeout !== undefined) return this;
    const cache = new Cache<T>(this.context, "caches", this.name);
    cache.#breaker = new CacheBreaker(transport, { ...config, cacheTimeout });
    return cache;
  }

  /** @internal Passes the warning of an adapter to the client's listener. */
  warn(message: string, cause: unknown): void {
    this.context.config.warn(message, cause);
  }

  /** @internal Returns whether the client will delete the entry as soon as it can. */
  isDeletionPending(key: string): boolean {
    return this.#breaker.deletions.hasKey(this.path, storedKey(key));
  }

  #track<R>(key: string, deletion: Promise<R>): Promise<R> {
    return this.#breaker.deletions.track(this.path, "keys", [storedKey(key)], deletion);
  }

  /** Makes the call at once, unless a deletion is pending. */
  #afterDeletion<R>(key: string, signal: AbortSignal | undefined, call: () => Promise<R>): Promise<R> {
    const { deletions } = this.#breaker;
    return deletions.affects(this.path) ? deletions.complete(this.path, [storedKey(key)], signal).then(call) : call();
  }

  #batches(options: Abortable): CacheBatches {
    return new CacheBatches(this.#breaker, this.path, known(options, "signal").signal);
  }

  #holdsLease(load: Load | undefined, path: string): boolean {
    return load?.context === this.context && load.path === path;
  }

  /** Like `#lookUp`, but waits. Returns undefined if a load was shared with the waiter, or the cache must be bypassed. */
  async #awaitEntry(path: string, waiter: FillWaiter, signal?: AbortSignal): Promise<Reply | undefined> {
    do {
      const reply = await this.#lookUp(path, FIRST_READ, signal);
      if (reply || waiter.shared) return reply;
      // An outer loader may be waiting for this call, or may only have started it in the background.
      if (enclosingLoads.getStore()?.some((load) => this.#holdsLease(load, path))) {
        return this.#lookUp(path, FILL_WAIT, signal);
      }
      const poller = this.context.fillPollers.get(path);
      if (!poller) return this.#poll(path, waiter, signal);
      await waiter.follow(poller, signal);
    } while (!waiter.shared);
    return undefined;
  }

  async #poll(path: string, waiter: FillWaiter, signal?: AbortSignal): Promise<Reply> {
    const { fillPollers, config } = this.context;
    fillPollers.set(path, waiter);
    try {
      for (let warnAt = now() + LONG_WAIT_MILLIS; ; await pause(RETRY_MILLIS, signal)) {
        const reply = await this.#lookUp(path, FILL_WAIT, signal);
        if (reply) return reply;
        if (now() >= warnAt) {
          warnAt = Infinity;
          config.warn(`still waiting for another load of ${path}; check that its loader is not blocked`);
        }
      }
    } finally {
      fillPollers.delete(path);
      waiter.wakeFollowers();
    }
  }

  /** Returns an entry, its recorded absence, or the lease to load it; undefined if another caller has the lease. */
  async #lookUp(path: string, mode: Partial<Request>, signal?: AbortSignal): Promise<Reply | undefined> {
    const reply = await this.#read(path, mode, signal);
    return reply.header("Fill-Lease") || reply.code !== "entry-unknown" ? reply : undefined;
  }

  #bypassInOutage(error: unknown): undefined {
    if (this.context.config.cacheTimeout === undefined || !isOutage(error)) throw error;
  }

  /** Yields the entries with a prefix now and after changes, until the client is closed. */
  watch(prefix = "", options: Abortable = {}): AsyncGenerator<ReadonlyMap<string, Entry<T>>, void> {
    const { codec } = this.context.config;
    const request: Request = {
      method: "GET",
      path: `${this.path}/view`,
      query: { prefix: textOf("the prefix", prefix), base64: true },
    };
    return this.context.watch(request, async (view: View) => [view.state, entriesOf<T>(view, codec)], options);
  }

  /** Returns the loaded value even if it is outdated or cannot be stored. */
  async #load(
    write: Request,
    header: string,
    waiter: FillWaiter,
    load: () => unknown,
    signal?: AbortSignal,
  ): Promise<unknown> {
    const { codec, warn } = this.context.config;
    const lease = new FillLease(this.context, write, header, signal);
    let value: unknown;
    let body: Content | undefined;
    try {
      value = await runLoader({ context: this.context, path: write.path }, load);
      body = value === undefined ? undefined : codec.encode(value);
    } catch (error) {
      await lease.release();
      if (value !== undefined) throw error; // a stale value must not hide that the new one cannot be encoded
      const stale = await this.#read(write.path, STALE_READ, signal).then((reply) => this.#entryOf(reply), ignore);
      if (!stale) throw error;
      warn(`the loader of ${write.path} has failed, so the stored value is returned`, error);
      return stale.value;
    }
    await lease.fill(body);
    waiter.share(body && codec.encode(body)); // a copy, because this caller may change its bytes
    return body && codec.decode(body);
  }

  #read(path: string, mode: Partial<Request>, signal?: AbortSignal): Promise<Reply> {
    return this.#breaker.send({ method: "GET", path, accept: MISSES, ...mode }, signal);
  }

  #entryOf({ code, header, content }: Reply): Entry<T> | undefined {
    if (code) return undefined;
    const version = BigInt(String(header("ETag")).replace(/W\/|"/g, ""));
    const stale = header("Cache-Status")?.includes("detail=stale");
    return new Entry(this.context.config.codec, content.data, content.contentType, version, stale);
  }

  #at(key: string): string {
    // Many keys have colons, and a node is faster on a path that needs no decoding.
    return `${this.path}/entries/${encodeURIComponent(storedKey(key)).replaceAll("%3A", ":")}`;
  }

  #write(key: string, ttl?: Duration, tags: readonly string[] = []): Request {
    requireTags(tags);
    // The header is UTF-8, and Node sends one byte for each character.
    const quoted = Buffer.from(tags.map((tag) => JSON.stringify(tag)).join(" ")).toString("latin1");
    return {
      method: "PUT",
      path: this.#at(key),
      query: members({ ttl }),
      headers: quoted ? { "Cache-Tag": quoted } : {},
    };
  }

  async #change(request: Request, options: DeleteOptions): Promise<boolean> {
    const { ifVersion, guard, signal } = known(options, "ifVersion", "guard", "signal");
    const headers = { ...request.headers, ...fence(guard) };
    if (ifVersion !== undefined) headers["If-Match"] = `"${ifVersion}"`;
    return !(await this.#breaker.send({ ...request, headers, accept: ["version-differs"] }, signal)).code;
  }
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

function requireTags(tags: readonly string[] = []): readonly string[] {
  if (!Array.isArray(tags) || tags.some((tag) => /\p{Cc}/u.test(textOf("a tag", tag))))
    throw new TypeError("tags must be an array of printable strings");
  return tags;
}

function entryOf<T>(codec: Codec, { value, contentType, version, stale }: FoundItem & { stale: boolean }): Entry<T> {
  return new Entry(codec, owned(Buffer.from(value, "base64")), contentType ?? "", BigInt(version), stale);
}

function entriesOf<T>(view: View, codec: Codec): Map<string, Entry<T>> {
  return new Map(view.entries.map((item) => [item.key, entryOf<T>(codec, item)]));
}
