import { CacheBatches, listOf, MISSES, storedKeys } from "./cache-batches.js";
import { CacheBreaker } from "./cache-breaker.js";
import { storedKey } from "./cache-keys.js";
import { CacheLoad } from "./cache-load.js";
import { requireFunction } from "./callbacks.js";
import type { Codec, Content } from "./content.js";
import { Handle } from "./context.js";
import { CopyReads, withOwnBytes } from "./copy-reads.js";
import type { Lookup } from "./copy-table.js";
import { type Entry, entryOf, entryOfReply, type FoundItem } from "./entry.js";
import { fence, type Guarded } from "./grants.js";
import type { Request } from "./transport.js";
import { type Duration, known, members, type Patch, requireOptions, textOf } from "./values.js";
import type { Abortable } from "./waiting.js";

const KEYS_PER_PAGE = 500;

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
  entries: (FoundItem & { key: string })[];
}

export class Cache<T = unknown> extends Handle {
  #breaker = this.context.caches;
  #copies: CopyReads | undefined;

  /**
   * Returns a view whose `get`, `getMany` and `getOrLoad` keep copies in this process. Reads remain linearizable, because
   * every change waits until the copies are dropped. So if this process is killed or its event loop is blocked, changes
   * are delayed by up to 1.5 seconds. The cache must have the setting `clientCopies`.
   */
  withLocalCopies(): Cache<T> {
    return this.#withCopies(withOwnBytes);
  }

  /** @internal Like `withLocalCopies`, for an adapter that neither changes nor exposes the bytes of an entry. */
  withSharedCopies(): Cache<T> {
    return this.#withCopies((lookup) => lookup);
  }

  #withCopies(handOut: (lookup: Lookup) => Lookup): Cache<T> {
    const cache = new Cache<T>(this.context, "caches", this.name);
    cache.#breaker = this.#breaker;
    cache.#copies = new CopyReads(this.context, this.#breaker, this.path, this.name, handOut);
    return cache;
  }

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
    return this.#afterDeletion(key, signal, async () => {
      const copy = this.#copies && (await this.#copies.read(storedKey(key), signal));
      if (copy) return copy.entry as Entry<T> | undefined;
      const reply = await this.#breaker.send({ method: "GET", path: this.#at(key), accept: MISSES }, signal);
      return this.#recorded(key, entryOfReply(this.context.config.codec, reply));
    });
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
    const { signal } = known(options, "signal");
    const stored = storedKeys(keys);
    const distinct = [...new Set(stored.values())];
    await this.#breaker.deletions.complete(this.path, distinct, signal);
    const found = (await this.#copies?.readAll(distinct, signal)) ?? new Map<string, Lookup>();
    const others = distinct.filter((key) => !found.has(key));
    const items = await this.#batches({ signal }).read(others);
    for (const key of others) {
      const item = items.get(key);
      found.set(key, { entry: this.#recorded(key, item && entryOf(this.context.config.codec, item)) });
    }
    const entries = new Map<string, Entry<T>>();
    for (const [given, key] of stored) {
      const entry = found.get(key)?.entry;
      if (entry) entries.set(given, entry as Entry<T>);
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
    const request: Request = { ...write, method: "POST", path: `${write.path}/increment` };
    return this.#afterDeletion(key, signal, () => this.#breaker.increments.add(request, by, signal));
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
    const call = new CacheLoad(this.context, this.#breaker, this.#copies, this.path, storedKey(key), write, signal);
    return call.run(load) as Promise<V>;
  }

  /** @internal Returns a handle for an adapter, whose requests have this limit if the client has no `cacheTimeout`. */
  withDefaultTimeout(cacheTimeout: number): Cache<T> {
    const { config, transport } = this.context;
    if (config.cacheTimeout !== undefined) return this;
    const cache = new Cache<T>(this.context, "caches", this.name);
    cache.#breaker = new CacheBreaker(transport, { ...config, cacheTimeout });
    return cache;
  }

  /** @internal Drops the copies of all caches, so that no change waits for this client. */
  releaseCopies(): Promise<void> {
    return this.context.copyLease.release();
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

  #recorded(key: string, entry: Entry<T> | undefined): Entry<T> | undefined {
    this.#copies?.record(storedKey(key), entry);
    return entry;
  }

  #batches(options: Abortable): CacheBatches {
    return new CacheBatches(this.#breaker, this.path, known(options, "signal").signal);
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

function requireTags(tags: readonly string[] = []): readonly string[] {
  if (!Array.isArray(tags) || tags.some((tag) => /\p{Cc}/u.test(textOf("a tag", tag))))
    throw new TypeError("tags must be an array of printable strings");
  return tags;
}

function entriesOf<T>(view: View, codec: Codec): Map<string, Entry<T>> {
  return new Map(view.entries.map((item) => [item.key, entryOf<T>(codec, item)]));
}
