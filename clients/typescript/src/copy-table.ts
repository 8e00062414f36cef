import { CopyAdmission, HITS_MAX } from "./copy-admission.js";
import type { Entry } from "./entry.js";
import { now } from "./waiting.js";

/** Approximate memory of a copy without its key and value. */
const OVERHEAD_BYTES = 700;

/** A point in time by both clocks, because the monotonic one stops while the machine is suspended. */
export class Moment {
  constructor(
    private readonly monotonic = now(),
    private readonly wall = Date.now(),
  ) {}

  plus(millis: number): Moment {
    return new Moment(this.monotonic + millis, this.wall + millis);
  }

  isBefore(other: Moment): boolean {
    return this.monotonic < other.monotonic && this.wall < other.wall;
  }
}

/** The result of reading a key. */
export interface Lookup {
  entry?: Entry | undefined;
  /** Whether a loader has recorded that there is no value. */
  isAbsent?: boolean;
}

interface Copy {
  cache: CacheCopies;
  key: string;
  lookup: Lookup;
  until: Moment;
  bytes: number;
  hits: number;
  isUsed: boolean;
}

/** The part of a table that belongs to one cache. */
export class CacheCopies {
  readonly copies = new Map<string, Copy>();
  /** The read in flight whose result may be kept, for each key. An invalidation removes it. */
  readonly reads = new Map<string, object>();
  readonly admission = new CopyAdmission();
  /** When a node last refused copies of the cache. */
  refusedAt = -Infinity;
}

/**
 * The copies that a client holds under one lease. When it is full, the oldest copy that has not been read since it was
 * last considered is evicted (second chance). Caches are named in Unicode NFC, and entries by their stored keys.
 */
export class CopyTable {
  readonly #caches = new Map<string, CacheCopies>();
  readonly #evictionOrder = new Set<Copy>();
  #bytes = 0;

  /**
   * @param node the name of the node that has granted the lease
   * @param until the end of the lease
   */
  constructor(
    readonly lease: string,
    readonly node: string | undefined,
    public until: Moment,
    private readonly bytesMax: number,
  ) {}

  of(name: string): CacheCopies {
    return this.#caches.getOrInsertComputed(name, () => new CacheCopies());
  }

  /** Returns a readable copy, whose bytes must not be changed. Reads the clocks, because the process may have paused. */
  get(cache: CacheCopies, key: string): Lookup | undefined {
    const copy = cache.copies.get(key);
    if (!copy) return undefined;
    const moment = new Moment();
    if (!moment.isBefore(this.until) || !moment.isBefore(copy.until)) return undefined;
    copy.isUsed = true;
    if (copy.hits++ < HITS_MAX) cache.admission.recordHit(key);
    return copy.lookup;
  }

  keep(cache: CacheCopies, key: string, lookup: Lookup, until: Moment): void {
    const { data = [], contentType = "" } = lookup.entry ?? {};
    const bytes = OVERHEAD_BYTES + 2 * key.length + data.length + contentType.length;
    this.#remove(cache.copies.get(key));
    if (bytes > this.bytesMax) return;
    // The iteration also visits the copies that it moves to the end.
    for (const oldest of this.#evictionOrder) {
      if (this.#bytes + bytes <= this.bytesMax) break;
      if (oldest.isUsed) {
        oldest.isUsed = false;
        this.#evictionOrder.delete(oldest);
        this.#evictionOrder.add(oldest);
      } else {
        this.#remove(oldest);
      }
    }
    const copy = { cache, key, lookup, until, bytes, hits: 0, isUsed: false };
    cache.copies.set(key, copy);
    this.#evictionOrder.add(copy);
    this.#bytes += bytes;
  }

  /** Drops the copy of a key, by default those of the whole cache, and the results of reads in flight. */
  invalidate(name: string, key?: string): void {
    const { copies, reads, admission } = this.of(name);
    if (key) {
      if (copies.has(key)) admission.recordInvalidation(key);
      reads.delete(key);
      this.#remove(copies.get(key));
    } else {
      reads.clear();
      for (const copy of copies.values()) this.#remove(copy);
    }
  }

  #remove(copy: Copy | undefined): void {
    if (!copy) return;
    copy.cache.copies.delete(copy.key);
    this.#evictionOrder.delete(copy);
    this.#bytes -= copy.bytes;
  }
}
