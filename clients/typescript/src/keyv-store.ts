import type { Cache, CacheSettings } from "./cache.js";
import { Holdfast } from "./client.js";
import type { ClientOptions } from "./config.js";
import type { Entry } from "./entry.js";
import { BatchError, HoldfastError, hasCode, isOutage } from "./errors.js";
import { KeyOrder } from "./key-order.js";
import { KeyvLayout } from "./keyv-layout.js";
import { OvertakingDeletions } from "./overtaking-deletions.js";
import { kindOf, known, members } from "./values.js";
import { ignore, now } from "./waiting.js";

const DEFAULT_NAMESPACE = "keyv";
/** If a leader stops responding, writes pause for over 4 s, and one attempt of three may go to that node. */
const DEFAULT_TIMEOUT_MILLIS = 8000;
const TTL_MILLIS_MAX = 365 * 86_400_000;
const TOO_LARGE = 413;
const WARNING_INTERVAL_MILLIS = 60_000;
/** How many values an iteration holds at once. */
const ITERATION_KEYS = 100;

type Operation = "read" | "write" | "delete" | "clear";

export interface KeyvHoldfastOptions {
  /**
   * The settings with which the cache is created if it does not exist.
   * With `eviction: "none"`, a failed write keeps the previous value, unless the new one is too large.
   */
  settings?: CacheSettings;
  /**
   * Whether repeated reads are served from copies in this process, which are never stale. A cache that the store creates
   * then gets the setting `clientCopies`; an existing one must have it.
   */
  localCopies?: boolean;
}

/** A Keyv store on one cache. Each `Keyv` needs its own store, because it sets the store's `namespace`. */
export class KeyvHoldfast {
  /** Keyv 5 requires these. */
  readonly opts = { dialect: "holdfast", url: "" };
  readonly #cache: Cache<string>;
  readonly #settings: CacheSettings;
  readonly #warnedAt = new Map<Operation, number>();
  readonly #order = new KeyOrder();
  readonly #overtaking = new OvertakingDeletions();
  /** The cache, with local copies if they are wanted. */
  #reader: Cache<string>;
  #namespace: string | undefined;
  #layout = new KeyvLayout(DEFAULT_NAMESPACE);
  #creation: Promise<unknown> | undefined;
  #isAttached = false;
  #isShared = false;

  /** @param holdfast a client, or the options of a client that the store creates */
  constructor(holdfast: Holdfast | ClientOptions, cacheName: string, options: KeyvHoldfastOptions = {}) {
    const { settings, localCopies = false } = known(options, "settings", "localCopies");
    members(settings ?? {}); // rejects a malformed duration at startup
    if (typeof localCopies !== "boolean")
      throw new TypeError(`localCopies must be a boolean, not ${kindOf(localCopies)}`);
    if (localCopies && settings?.clientCopies === false) {
      throw new TypeError("localCopies requires the setting clientCopies; remove one of them");
    }
    this.#settings = { ...settings, ...(localCopies && { clientCopies: true }) };
    const client = holdfast instanceof Holdfast ? holdfast : new Holdfast(holdfast);
    this.#cache = client.cache<string>(cacheName).withDefaultTimeout(DEFAULT_TIMEOUT_MILLIS);
    this.#reader = localCopies ? this.#cache.withSharedCopies() : this.#cache;
  }

  /**
   * Stops keeping copies, so that no write waits for this process after its exit. The store remains usable, because
   * NestJS uses it again. Idle connections close by themselves, and do not keep the process alive.
   */
  async disconnect(): Promise<void> {
    if (this.#reader === this.#cache) return;
    this.#reader = this.#cache;
    await this.#cache.releaseCopies();
  }

  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    const layout = new KeyvLayout(namespace || DEFAULT_NAMESPACE);
    if (this.#isShared && layout.tag !== this.#layout.tag) {
      throw new TypeError("a store has one namespace, so it would mix their entries; create a store for each Keyv");
    }
    this.#isAttached = true;
    this.#namespace = namespace;
    this.#layout = layout;
  }

  /**
   * The store emits no events: its calls reject. Each `Keyv` subscribes before it sets the namespace, so a later
   * subscription reveals a shared store.
   */
  on(_event: string, _listener: (...values: never[]) => void): this {
    this.#isShared ||= this.#isAttached;
    return this;
  }

  get<Value = string>(key: string): Promise<Value | undefined> {
    return this.#report("read", async (layout) => {
      const entryKey = layout.keyOf(key);
      await this.#order.after([entryKey]);
      const entry = await this.#creating(() => this.#reader.get(entryKey));
      return freshValue(layout, entryKey, entry) as Value | undefined;
    });
  }

  getMany<Value = string>(keys: string[]): Promise<(Value | undefined)[]> {
    return this.#report("read", async (layout) => {
      const entryKeys = keys.map((key) => layout.keyOf(key));
      await this.#order.after(entryKeys);
      const entries = await this.#creating(() => this.#reader.getMany(entryKeys));
      return entryKeys.map((key) => freshValue(layout, key, entries.get(key)) as Value | undefined);
    });
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async hasMany(keys: string[]): Promise<boolean[]> {
    return (await this.getMany(keys)).map((value) => value !== undefined);
  }

  /** If the value is not stored, deletes the previous one where that is safe, because it would remain readable. */
  set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    return this.#report("write", async (layout) => {
      const entry = { key: layout.keyOf(key), value: layout.textOf(key, value), ttl: lifetimeOf(ttl) };
      if (this.#overtaking.covers(key)) return this.#order.after([entry.key]).then(() => true);
      const write = () => this.#cache.set(entry.key, entry.value, { ttl: entry.ttl, tags: [layout.tag] });
      return this.#order.merge("write", entry.key, () => this.#write(layout, [entry.key], write));
    });
  }

  /** Returns whether each value was stored. Treats any other as `set` does. */
  // biome-ignore lint/suspicious/noExplicitAny: Keyv 5 declares no result, but passes it to its caller
  setMany(pairs: { key: string; value: unknown; ttl?: number | undefined }[]): Promise<any> {
    return this.#report("write", async (layout) => {
      const entries = pairs
        .filter(({ key }) => !this.#overtaking.covers(key))
        .map(({ key, value, ttl }) => ({
          key: layout.keyOf(key),
          value: layout.textOf(key, value),
          ttl: lifetimeOf(ttl),
        }));
      const keys = entries.map(({ key }) => key);
      const write = () => this.#cache.setMany(entries, { tags: [layout.tag] });
      try {
        await this.#order.change(keys, () => this.#write(layout, keys, write));
        return pairs.map(() => true);
      } catch (error) {
        if (!(error instanceof BatchError)) throw error;
        this.#warn("write", error);
        const refused = new Set(refusedKeys(keys, error));
        return pairs.map(({ key }) => !refused.has(layout.keyOf(key)));
      }
    });
  }

  /** @internal Reports that Keyv has begun a write, which therefore follows the deletions so far. */
  expectWrite(key: string): void {
    this.#overtaking.forget(key);
  }

  delete(key: string): Promise<boolean> {
    return this.#report("delete", (layout) => {
      const entryKey = layout.keyOf(key);
      const deletion = () => this.#delete(layout, [entryKey], () => this.#cache.remove(entryKey));
      return this.#overtaking.record([key], this.#order.merge("delete", entryKey, deletion));
    });
  }

  /** Returns whether all keys had a value. */
  async deleteMany(keys: string[]): Promise<boolean> {
    return (await this.deleteEach(keys)).every(Boolean);
  }

  /** @internal Returns whether each key had a value. */
  deleteEach(keys: string[]): Promise<boolean[]> {
    return this.#report("delete", async (layout) => {
      const entryKeys = keys.map((key) => layout.keyOf(key));
      const deletion = () => this.#delete(layout, entryKeys, () => this.#cache.deleteMany(entryKeys));
      const deleted = await this.#overtaking.record(keys, this.#order.change(entryKeys, deletion));
      return entryKeys.map((key) => deleted.has(key));
    });
  }

  /** Deletes the values of this namespace. */
  clear(): Promise<void> {
    return this.#report("clear", (layout) => {
      const purge = () => this.#creating(() => this.#cache.purge(layout.tag));
      return this.#overtaking.record("all", this.#order.clear(purge));
    });
  }

  /** Yields the pairs of this namespace. It may miss changes that are made meanwhile. */
  async *iterator<Value = string>(): AsyncGenerator<[string, Value], void> {
    const layout = this.#layout;
    try {
      let keys: string[] = [];
      for await (const key of this.#cache.keys(layout.prefix)) {
        if (keys.push(key) < ITERATION_KEYS) continue;
        yield* await this.#pairs<Value>(layout, keys);
        keys = [];
      }
      yield* await this.#pairs<Value>(layout, keys);
    } catch (error) {
      if (hasCode(error, "cache-unknown")) return;
      this.#warn("read", error);
      throw error;
    }
  }

  async #pairs<Value>(layout: KeyvLayout, keys: string[]): Promise<[string, Value][]> {
    const fresh = [...(await this.#cache.getMany(keys))].filter(([, entry]) => !entry.stale);
    return fresh.map(([key, entry]) => layout.pairOf(key, entry) as [string, Value]);
  }

  /** A cache without eviction may hold the only copy of its values. */
  get #mayEvict(): boolean {
    return this.#settings.eviction !== "none";
  }

  async #write<R>(layout: KeyvLayout, keys: string[], write: () => Promise<R>): Promise<R> {
    try {
      return await this.#creating(write);
    } catch (error) {
      if (error instanceof HoldfastError) {
        const outdated = keys.filter((_, index) => {
          const result = error instanceof BatchError ? error.results[index] : error;
          return result instanceof HoldfastError && (this.#mayEvict || result.status === TOO_LARGE);
        });
        if (outdated.length) await this.#delete(layout, outdated, () => this.#cache.deleteMany(outdated)).catch(ignore);
      }
      throw error;
    }
  }

  /** If the client cannot remember any more keys to delete after an outage, it clears the namespace instead. */
  async #delete<R>(layout: KeyvLayout, keys: string[], deletion: () => Promise<R>): Promise<R> {
    try {
      return await this.#creating(deletion);
    } catch (error) {
      if (this.#mayEvict && isOutage(error) && !keys.every((key) => this.#cache.isDeletionPending(key))) {
        await this.#cache.purge(layout.tag).catch(ignore);
      }
      throw error;
    }
  }

  /** Repeats the call after creating the cache, if that is missing. */
  async #creating<R>(call: () => Promise<R>): Promise<R> {
    try {
      return await call();
    } catch (error) {
      if (!hasCode(error, "cache-unknown")) throw error;
      this.#creation ??= this.#cache.create(this.#settings).finally(() => {
        this.#creation = undefined;
      });
      await this.#creation;
      return call();
    }
  }

  /** Reports a failure, because Keyv turns most into a miss or `false`. */
  async #report<R>(operation: Operation, work: (layout: KeyvLayout) => Promise<R>): Promise<R> {
    try {
      return await work(this.#layout);
    } catch (error) {
      this.#warn(operation, error);
      throw error;
    }
  }

  #warn(operation: Operation, cause: unknown): void {
    if (now() - (this.#warnedAt.get(operation) ?? -Infinity) < WARNING_INTERVAL_MILLIS) return;
    this.#warnedAt.set(operation, now());
    this.#cache.warn(`a ${operation} of the Keyv store ${this.#cache.name} failed (reported once a minute)`, cause);
  }
}

/** A cache with `staleWhileRevalidate` also returns expired entries. */
function freshValue(layout: KeyvLayout, key: string, entry: Entry | undefined): string | undefined {
  return entry && !entry.stale ? layout.valueIn(key, entry) : undefined;
}

function refusedKeys(keys: string[], { results }: BatchError): string[] {
  return keys.filter((_, index) => typeof results[index] !== "string");
}

/** For Keyv, 0 means no expiry. */
function lifetimeOf(ttl: number | undefined): number {
  return (ttl ?? 0) === 0 ? Infinity : Math.min(Math.max(Number(ttl), 1), TTL_MILLIS_MAX);
}
