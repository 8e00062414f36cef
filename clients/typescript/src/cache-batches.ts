import type { CacheBreaker } from "./cache-breaker.js";
import { storedKey } from "./cache-keys.js";
import type { Content } from "./content.js";
import type { FoundItem } from "./entry.js";
import { BatchError, fromProblem, type HoldfastError, type Problem } from "./errors.js";
import type { Request } from "./transport.js";
import { kindOf } from "./values.js";

const BATCH_KEYS_MAX = 1000;
/** Of the JSON of the items. A node accepts requests of 3 MiB. */
const BATCH_BYTES_MAX = 2 * 1024 * 1024;
const VALUE_BYTES_MAX = 1024 * 1024;

export const MISSES = ["entry-unknown", "entry-absent"];

/** An entry to write, with its options as the API formats them. */
export interface Write {
  key: string;
  content: Content;
  fields: object;
}

export type Row = FoundItem & Problem & { key: string; status: number; copyMillis?: number };

/** The batch requests of one call, within the limits of the API. Reads take stored keys, and changes the caller's. */
export class CacheBatches {
  constructor(
    private readonly breaker: CacheBreaker,
    private readonly path: string,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Returns the entries that exist. */
  async read(keys: string[]): Promise<Map<string, FoundItem>> {
    const found = new Map<string, Row>();
    let pending = keys;
    while (pending.length) {
      const rows = await this.#send("get", pending);
      pending = [];
      for (const row of rows) {
        if (row.status === 200) found.set(row.key, row);
        // A response omits the values beyond its size limit, but never the first.
        else if (row.code === "body-too-large") pending.push(row.key);
        else if (!MISSES.includes(String(row.code))) throw fromProblem(row);
      }
    }
    return found;
  }

  /** Reads each key once, and requests copies under the holder's lease from the node that has granted it. */
  readCopies(keys: string[], holder: { client: string; lease: string }, node: string | undefined): Promise<Row[]> {
    return this.#send("get", keys, holder, node);
  }

  async write(writes: Write[]): Promise<void> {
    const stored = storedKeys(writes.map(({ key }) => key));
    // A node would keep the first of two equal keys.
    const latest = new Map(writes.map((write) => [stored.get(write.key) as string, write]));
    const refused = new Map<string, HoldfastError>();
    const items: object[] = [];
    for (const [key, { content, fields }] of latest) {
      const { data, contentType } = content;
      if (data.length > VALUE_BYTES_MAX) {
        const detail = `a value must have at most ${VALUE_BYTES_MAX} bytes, not ${data.length}; store it elsewhere`;
        refused.set(key, fromProblem({ status: 413, code: "body-too-large", detail }));
      } else {
        items.push({
          ...fields,
          key,
          contentType,
          value: data.toBase64(),
          valueEncoding: "base64",
        });
      }
    }
    await this.breaker.deletions.complete(this.path, [...latest.keys()], this.signal);
    for (const row of await this.#send("put", items)) if (row.status >= 300) refused.set(row.key, fromProblem(row));
    const [cause] = refused.values();
    if (!cause) return;
    const results = writes.map(({ key }) => refused.get(stored.get(key) as string) ?? key);
    throw new BatchError(cause, results, "entries");
  }

  /** Returns the keys that had an entry. */
  async delete(keys: Iterable<string>): Promise<Set<string>> {
    const stored = storedKeys(keys);
    const distinct = [...new Set(stored.values())];
    const deleted = await this.breaker.deletions.track(this.path, "keys", distinct, this.#delete(distinct));
    return new Set([...stored].filter(([, key]) => deleted.has(key)).map(([key]) => key));
  }

  async #delete(keys: string[]): Promise<Set<string>> {
    const conditional = keys.map((key) => ({ key, ifMatch: "*" }));
    const rows = await this.#send("delete", conditional);
    // Only an unconditional delete voids a running load of a missing entry.
    const others = rows.filter(({ status }) => status >= 300).map(({ key }) => ({ key }));
    for (const row of await this.#send("delete", others)) if (row.status >= 300) throw fromProblem(row);
    return new Set(rows.filter(({ status }) => status < 300).map(({ key }) => key));
  }

  async #send(operation: "get" | "put" | "delete", items: unknown[], holder?: object, node?: string): Promise<Row[]> {
    const rows: Row[] = [];
    const readOnly = operation === "get";
    for (const batch of split(items)) {
      const body = readOnly ? { keys: batch, base64: true, ...holder } : { items: batch };
      const request: Request = { method: "POST", path: `${this.path}/entries/batch-${operation}`, body, readOnly };
      const { content } = await this.breaker.send({ ...request, route: { leader: node } }, this.signal);
      rows.push(...(content.json() as { items: Row[] }).items);
    }
    return rows;
  }
}

/** Maps each key to its stored form, which also validates all of them before the first request. */
export function storedKeys(keys: Iterable<string>): Map<string, string> {
  return new Map(listOf("the keys", keys).map((key) => [key, storedKey(key)]));
}

/** Rejects a string, which would be read as its characters, and an object that would be read as empty. */
export function listOf<T>(name: string, items: Iterable<T>): T[] {
  if (typeof items !== "object" || !items?.[Symbol.iterator]) {
    throw new TypeError(`${name} must be an array or another iterable object, not ${kindOf(items)}`);
  }
  return [...items];
}

function* split<T>(items: T[]): Generator<T[]> {
  let batch: T[] = [];
  let bytes = 0;
  for (const item of items) {
    const size = Buffer.byteLength(JSON.stringify(item));
    if (batch.length && (batch.length === BATCH_KEYS_MAX || bytes + size > BATCH_BYTES_MAX)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(item);
    bytes += size;
  }
  if (batch.length) yield batch;
}
