import type { Cache, CacheSettings, Entry } from "./cache.js";
import { Holdfast } from "./client.js";
import type { ClientOptions } from "./config.js";
import { BatchError, HoldfastError, hasCode, isOutage } from "./errors.js";
import { KeyvLayout } from "./keyv-layout.js";
import { known, members } from "./values.js";
import { ignore, now } from "./waiting.js";

const DEFAULT_NAMESPACE = "keyv";
/** If a leader stops responding, writes pause for over 4 s, and one attempt of three may go to that node. */
const DEFAULT_TIMEOUT_MILLIS = 8000;
const TTL_MILLIS_MAX = 365 * 86_400_000;
const WARNING_INTERVAL_MILLIS = 60_000;
/** How many values an iteration holds at once. */
const ITERATION_KEYS = 100;

type Operation = "read" | "write" | "delete" | "clear";

export interface KeyvHoldfastOptions {
  /** The settings with which the cache is created if it does not exist. */
  settings?: CacheSettings;
}

/**
 * A Keyv store on one cache. Each `Keyv` needs its own store, because it sets the store's `namespace`.
 *
 * It has no `disconnect`, because NestJS uses a store again after calling that. Idle connections close by themselves,
 * and do not keep the process alive.
 */
export class KeyvHoldfast {
  /** Keyv 5 requires these. */
  readonly opts = { dialect: "holdfast", url: "" };
  readonly #cache: Cache<string>;
  readonly #settings: CacheSettings;
  readonly #warnedAt = new Map<Operation, number>();
  #namespace: string | undefined;
  #layout = new KeyvLayout(DEFAULT_NAMESPACE);
  #creation: Promise<unknown> | undefined;
  #isAttached = false;
  #isShared = false;
  #hasSeveralNamespaces = false;

  /** @param holdfast a client, or the options of a client that the store creates */
  constructor(holdfast: Holdfast | ClientOptions, cacheName: string, options: KeyvHoldfastOptions = {}) {
    this.#settings = known(options, "settings").settings ?? {};
    members(this.#settings); // rejects a malformed duration at startup
    const client = holdfast instanceof Holdfast ? holdfast : new Holdfast(holdfast);
    this.#cache = client.cache<string>(cacheName).withDefaultTimeout(DEFAULT_TIMEOUT_MILLIS);
  }

  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    const layout = new KeyvLayout(namespace || DEFAULT_NAMESPACE);
    this.#hasSeveralNamespaces ||= this.#isShared && layout.tag !== this.#layout.tag;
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
    return this.#run("read", async (layout) => {
      const entryKey = layout.keyOf(key);
      return freshPair(layout, entryKey, await this.#cache.get(entryKey))?.[1] as Value | undefined;
    });
  }

  getMany<Value = string>(keys: string[]): Promise<(Value | undefined)[]> {
    return this.#run("read", async (layout) => {
      const entryKeys = keys.map((key) => layout.keyOf(key));
      const entries = await this.#cache.getMany(entryKeys);
      return entryKeys.map((key) => freshPair(layout, key, entries.get(key))?.[1] as Value | undefined);
    });
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async hasMany(keys: string[]): Promise<boolean[]> {
    return (await this.getMany(keys)).map((value) => value !== undefined);
  }

  /** If the value is refused, deletes the previous one, which would otherwise remain readable. */
  set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    return this.#run("write", async (layout) => {
      const entryKey = layout.keyOf(key);
      try {
        return await this.#cache.set(entryKey, layout.textOf(key, value), { ttl: lifetimeOf(ttl), tags: [layout.tag] });
      } catch (error) {
        if (error instanceof HoldfastError && !isOutage(error)) await this.#cache.delete(entryKey).catch(ignore);
        throw error;
      }
    });
  }

  /** Returns whether each value was stored. Deletes the previous value of a refused one. */
  // biome-ignore lint/suspicious/noExplicitAny: Keyv 5 declares no result, but passes it to its caller
  setMany(pairs: { key: string; value: unknown; ttl?: number | undefined }[]): Promise<any> {
    return this.#run("write", async (layout) => {
      const entries = pairs.map(({ key, value, ttl }) => ({
        key: layout.keyOf(key),
        value: layout.textOf(key, value),
        ttl: lifetimeOf(ttl),
      }));
      try {
        await this.#cache.setMany(entries, { tags: [layout.tag] });
        return entries.map(() => true);
      } catch (error) {
        if (!(error instanceof BatchError)) throw error;
        this.#warn("write", error);
        const stored = error.results.map((result) => typeof result === "string");
        await this.#cache.deleteMany(entries.filter((_, index) => !stored[index]).map(({ key }) => key));
        return stored;
      }
    });
  }

  delete(key: string): Promise<boolean> {
    return this.#run("delete", (layout) => this.#cache.remove(layout.keyOf(key)));
  }

  /** Returns whether all keys had a value. */
  async deleteMany(keys: string[]): Promise<boolean> {
    return (await this.deleteEach(keys)).every(Boolean);
  }

  /** @internal Returns whether each key had a value. */
  deleteEach(keys: string[]): Promise<boolean[]> {
    return this.#run("delete", async (layout) => {
      const entryKeys = keys.map((key) => layout.keyOf(key));
      const deleted = await this.#cache.deleteMany(entryKeys);
      return entryKeys.map((key) => deleted.has(key));
    });
  }

  /** Deletes the values of this namespace. */
  clear(): Promise<void> {
    return this.#run("clear", async (layout) => {
      if (this.#hasSeveralNamespaces) {
        throw new TypeError("this store serves several namespaces, so clear would mix them; create one for each Keyv");
      }
      await this.#cache.purge(layout.tag);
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
    const pairs = Array.from(await this.#cache.getMany(keys), ([key, entry]) => freshPair(layout, key, entry));
    return pairs.filter((pair) => pair !== undefined) as [string, Value][];
  }

  /** Creates a missing cache. Reports a failure, because Keyv turns most into a miss or `false`. */
  async #run<R>(operation: Operation, work: (layout: KeyvLayout) => Promise<R>): Promise<R> {
    const layout = this.#layout;
    try {
      return await work(layout).catch(async (error) => {
        if (!hasCode(error, "cache-unknown")) throw error;
        this.#creation ??= this.#cache.create(this.#settings).finally(() => {
          this.#creation = undefined;
        });
        await this.#creation;
        return work(layout);
      });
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
function freshPair(layout: KeyvLayout, key: string, entry: Entry | undefined): [string, string] | undefined {
  return entry && !entry.stale ? layout.pairOf(key, entry) : undefined;
}

/** For both Keyv and Holdfast, 0 means no expiry. */
function lifetimeOf(ttl: number | undefined): number {
  return (ttl ?? 0) === 0 ? 0 : Math.min(Math.max(Number(ttl), 1), TTL_MILLIS_MAX);
}
