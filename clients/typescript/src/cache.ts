import { FAREWELL_MILLIS, Handle } from "./context.js";
import { fence, type Guarded } from "./grants.js";
import type { Reply, Request } from "./transport.js";
import { Content, type Duration, encode, members, rejectUnknown, requireFunction, segment } from "./values.js";
import { type Abortable, ignore, pause, RETRY_MILLIS } from "./waiting.js";

const MISSES = ["entry-unknown", "entry-absent"];
const FILL_WAIT = { headers: { Prefer: "wait=5" }, wait: 5000 };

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
  ttl?: Duration;
  tags?: readonly string[];
}

export interface DeleteOptions extends Guarded, Abortable {
  ifVersion?: bigint;
}

export interface SetOptions extends EntryOptions, DeleteOptions {
  ifAbsent?: boolean;
}

interface View {
  state: string;
  entries: { key: string; version: string; value: string; contentType?: string; stale: boolean }[];
}

export class Entry<T = unknown> extends Content<T> {
  constructor(
    data: Uint8Array,
    contentType: string,
    readonly version: bigint,
    readonly stale = false,
  ) {
    super(data, contentType);
  }
}

export class Cache<T = unknown> extends Handle {
  /** Creates the cache unless it exists, and returns whether it did. */
  create(settings: CacheSettings = {}): Promise<boolean> {
    return this.context.create(this.path, settings);
  }

  /** Creates the cache or replaces all its settings. */
  define(settings: CacheSettings): Promise<void> {
    return this.context.define(this.path, settings);
  }

  async get(key: string, { signal, ...rest }: Abortable = {}): Promise<Entry<T> | undefined> {
    rejectUnknown(rest);
    return entryOf(await this.context.transport.send({ method: "GET", path: this.#at(key), accept: MISSES }, signal));
  }

  /** Stores a value. Returns false if `ifAbsent` or `ifVersion` prevented that. */
  async set(key: string, value: T | Content, { ttl, tags, ifAbsent, ...options }: SetOptions = {}): Promise<boolean> {
    const request = this.#write(key, ttl, tags);
    if (ifAbsent) request.headers = { ...request.headers, "If-None-Match": "*" };
    return this.#change({ ...request, body: encode(value) }, options);
  }

  /** Deletes the entry, if any. Returns false if `ifVersion` prevented that. */
  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    return this.#change({ method: "DELETE", path: this.#at(key) }, options);
  }

  /** Adds to a counter atomically, and returns its value. The options apply to a new counter. */
  async increment(
    key: string,
    by: number | bigint = 1,
    { ttl, tags, signal, ...rest }: EntryOptions = {},
  ): Promise<bigint> {
    rejectUnknown(rest);
    const write = this.#write(key, ttl, tags);
    const request: Request = { ...write, method: "POST", path: `${write.path}/increment`, body: { by: String(by) } };
    return BigInt((await this.context.transport.json<{ value: string }>(request, signal)).value);
  }

  /** Deletes all entries that have one of the tags. */
  async purge(...tags: string[]): Promise<void> {
    await this.context.transport.send({ method: "POST", path: `${this.path}/purge`, body: { tags } });
  }

  /**
   * Returns the decoded value. On a miss, one caller in the cluster loads it, and the others wait. A loader returns
   * `undefined` to record that there is no value.
   */
  async getOrLoad<V extends T | undefined>(
    key: string,
    load: () => V | Promise<V>,
    { ttl, tags, signal, ...rest }: EntryOptions = {},
  ): Promise<V> {
    rejectUnknown(rest);
    requireFunction("the loader", load);
    const write = this.#write(key, ttl, tags);
    for (;;) {
      const reply = await this.context.transport.send(
        { method: "GET", path: write.path, accept: MISSES, ...FILL_WAIT },
        signal,
      );
      const lease = reply.headers.get("Fill-Lease")?.split(";")[0];
      if (lease) return (await this.#fill(write, lease, load))?.value as V;
      if (reply.code !== "entry-unknown") return entryOf(reply)?.value as V;
      await pause(RETRY_MILLIS, signal);
    }
  }

  /** Yields the entries with a prefix now and after changes, until the client is closed. */
  watch(prefix = "", options: Abortable = {}): AsyncGenerator<ReadonlyMap<string, Entry<T>>, void> {
    const request: Request = { method: "GET", path: `${this.path}/view`, query: { prefix, base64: true } };
    return this.context.watch(request, async (view: View) => [view.state, entriesOf<T>(view)], options);
  }

  /** Returns the loaded value even if it is outdated or cannot be stored. */
  async #fill(write: Request, lease: string, load: () => unknown): Promise<Content | undefined> {
    const { transport, config } = this.context;
    const headers = { "Fill-Lease": lease };
    const returnLease = () =>
      transport
        .send({ method: "DELETE", path: `${write.path}/fill-lease`, headers, timeout: FAREWELL_MILLIS })
        .catch(ignore);
    let body: Content | undefined;
    try {
      const value = await load();
      body = value === undefined ? undefined : encode(value);
    } catch (error) {
      await returnLease();
      throw error;
    }
    try {
      const query = body ? write.query : { absent: true };
      await transport.send({
        ...write,
        body,
        query,
        headers: { ...write.headers, ...headers },
        accept: ["fill-lease-void"],
      });
    } catch (error) {
      config.warn(`cannot store the loaded value of ${write.path}`, error);
      await returnLease();
    }
    return body;
  }

  #at(key: string): string {
    return `${this.path}/entries/${segment(key)}`;
  }

  #write(key: string, ttl?: Duration, tags: readonly string[] = []): Request {
    if (!Array.isArray(tags) || tags.some((tag) => /\p{Cc}/u.test(tag)))
      throw new TypeError("tags must be an array of printable strings");
    // The header is UTF-8, and fetch sends one byte for each character.
    const quoted = Buffer.from(tags.map((tag) => JSON.stringify(tag)).join(" ")).toString("latin1");
    return {
      method: "PUT",
      path: this.#at(key),
      query: members({ ttl }),
      headers: quoted ? { "Cache-Tag": quoted } : {},
    };
  }

  async #change(request: Request, { ifVersion, guard, signal, ...rest }: DeleteOptions): Promise<boolean> {
    rejectUnknown(rest);
    const headers = { ...request.headers, ...fence(guard) };
    if (ifVersion !== undefined) headers["If-Match"] = `"${ifVersion}"`;
    return !(await this.context.transport.send({ ...request, headers, accept: ["version-differs"] }, signal)).code;
  }
}

function entryOf<T>({ code, headers, content }: Reply): Entry<T> | undefined {
  if (code) return undefined;
  const version = BigInt(String(headers.get("ETag")).replace(/W\/|"/g, ""));
  return new Entry(content.data, content.contentType, version, headers.get("Cache-Status")?.includes("detail=stale"));
}

function entriesOf<T>(view: View): Map<string, Entry<T>> {
  const entries = new Map<string, Entry<T>>();
  for (const { key, value, contentType, version, stale } of view.entries) {
    entries.set(key, new Entry(Buffer.from(value, "base64"), contentType ?? "", BigInt(version), stale));
  }
  return entries;
}
