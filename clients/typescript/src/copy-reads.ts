import { CacheBatches, MISSES, type Row } from "./cache-batches.js";
import type { CacheBreaker } from "./cache-breaker.js";
import type { Context } from "./context.js";
import { type CacheCopies, type CopyTable, type Lookup, Moment } from "./copy-table.js";
import { type Entry, entryOf } from "./entry.js";
import { hasCode } from "./errors.js";
import { overdueTurn } from "./turns.js";
import { now } from "./waiting.js";

/** How long no copies of a cache are requested after a node has refused them. */
const REFUSAL_MILLIS = 10_000;

/** Reads the entries of one cache from local copies, and requests those that are missing. All keys are stored keys. */
export class CopyReads {
  readonly #name: string;

  /** @param handOut returns what a caller gets for a copy */
  constructor(
    private readonly context: Context,
    private readonly breaker: CacheBreaker,
    private readonly path: string,
    name: string,
    private readonly handOut: (lookup: Lookup) => Lookup,
  ) {
    this.#name = name.normalize();
  }

  /** Returns undefined if the caller must read the entry from the cluster, and `record` that. */
  async read(key: string, signal: AbortSignal | undefined): Promise<Lookup | undefined> {
    return (await this.readAll([key], signal)).get(key);
  }

  /** Like `read`, for distinct keys. */
  async readAll(keys: readonly string[], signal: AbortSignal | undefined): Promise<Map<string, Lookup>> {
    const turn = overdueTurn();
    if (turn) await turn;
    signal?.throwIfAborted();
    const found = new Map<string, Lookup>();
    const table = this.context.copyLease.table();
    if (!table) return found;
    const cache = table.of(this.#name);
    const wanted: string[] = [];
    for (const key of keys) {
      const copy = table.get(cache, key);
      if (copy) found.set(key, this.handOut(copy));
      // If each of many overlapping reads replaced the one in flight, none would be kept.
      else if (!cache.reads.has(key) && cache.admission.admits(key)) wanted.push(key);
    }
    if (wanted.length && now() - cache.refusedAt > REFUSAL_MILLIS && new Moment().isBefore(table.until)) {
      for (const [key, lookup] of await this.#fetch(table, cache, wanted, signal)) found.set(key, this.handOut(lookup));
    }
    return found;
  }

  /** Records a read without a copy, which shows whether one would have been hit. */
  record(key: string, entry: Entry | undefined): void {
    const cache = this.context.copyLease.table()?.of(this.#name);
    cache?.admission.recordRead(key, entry?.version ?? 0n);
  }

  async #fetch(
    table: CopyTable,
    cache: CacheCopies,
    keys: string[],
    signal?: AbortSignal,
  ): Promise<[string, Lookup][]> {
    const { copyLease, config } = this.context;
    const holder = { client: copyLease.client, lease: table.lease };
    const results: [string, Lookup][] = [];
    const sent = new Moment();
    for (const key of keys) cache.reads.set(key, holder);
    try {
      for (const row of await new CacheBatches(this.breaker, this.path, signal).readCopies(keys, holder, table.node)) {
        const { key, copyMillis } = row;
        const lookup = this.#lookupOf(row);
        if (!lookup) continue;
        results.push([key, lookup]);
        cache.admission.recordRead(key, lookup.entry?.version ?? 0n);
        if (copyMillis && cache.reads.get(key) === holder) table.keep(cache, key, lookup, sent.plus(copyMillis));
      }
    } catch (error) {
      if (!hasCode(error, "client-copies-disabled")) throw error;
      if (cache.refusedAt === -Infinity) config.warn(`the cache ${this.#name} is read without local copies`, error);
      cache.refusedAt = now();
    } finally {
      for (const key of keys) if (cache.reads.get(key) === holder) cache.reads.delete(key);
    }
    return results;
  }

  /** Returns undefined for a failure. */
  #lookupOf(row: Row): Lookup | undefined {
    if (row.status === 200) return { entry: entryOf(this.context.config.codec, row) };
    return MISSES.includes(String(row.code)) ? { isAbsent: row.code === "entry-absent" } : undefined;
  }
}

export function withOwnBytes(lookup: Lookup): Lookup {
  return lookup.entry ? { entry: lookup.entry.clone() } : lookup;
}
