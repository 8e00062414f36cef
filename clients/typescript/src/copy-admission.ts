/** A copy costs a batch request instead of a plain one, a poll, and a delayed acknowledgement between nodes. */
const COPY_COST = 3;
/** The number of hits per copy that are counted. */
export const HITS_MAX = 16;
const ENTRIES_MAX = 1024;
/** An entry with this balance or less gets no copy. */
const ENTRY_SUSPENDED = -8 * COPY_COST;
/** An entry with this balance or more gets a copy, regardless of the cache's balance. */
const ENTRY_PROFITABLE = COPY_COST + 1;
const ENTRY_MIN = ENTRY_SUSPENDED - 2 * COPY_COST;
const CACHE_MAX = 32 * COPY_COST;
/** After this many reads without a change, the cache's balance is reset: a long scan repeats no tracked entry. */
const UNCHANGED_READS_MAX = 256;

interface Account {
  balance: number;
  version?: bigint | undefined;
}

/**
 * Decides for which entries of one cache the client requests copies. Coherence does not depend on the decision.
 *
 * Each entry has a balance, counted in plain reads: a hit adds one, and an invalidation subtracts the cost of a copy.
 * Without a copy, versions provide the same information. The cache has a balance too, because most entries are read too
 * rarely to be judged individually.
 */
export class CopyAdmission {
  /** Of the most recently used keys, the oldest first. */
  readonly #accounts = new Map<string, Account>();
  #cacheBalance = CACHE_MAX;
  #unchangedReads = 0;

  /** Returns whether the next read of the entry should request a copy. */
  admits(key: string): boolean {
    const { balance } = this.#accountOf(key);
    return this.#cacheBalance > 0 ? balance > ENTRY_SUSPENDED : balance >= ENTRY_PROFITABLE;
  }

  /** Records a read that a node has answered. An entry without a value has the version 0. */
  recordRead(key: string, version: bigint): void {
    if (++this.#unchangedReads === UNCHANGED_READS_MAX) this.#cacheBalance = CACHE_MAX;
    const account = this.#accountOf(key);
    if (account.version !== undefined) this.#add(account, account.version === version ? 1 : -COPY_COST);
    account.version = version;
  }

  recordHit(key: string): void {
    this.#add(this.#accountOf(key), 1);
  }

  recordInvalidation(key: string): void {
    const account = this.#accountOf(key);
    this.#add(account, -COPY_COST);
    account.version = undefined;
  }

  /** Suspended entries do not affect the cache's balance, so that a few counters do not suspend all other entries. */
  #add(account: Account, amount: number): void {
    if (account.balance > ENTRY_SUSPENDED) {
      this.#cacheBalance = Math.max(-CACHE_MAX, Math.min(CACHE_MAX, this.#cacheBalance + amount));
      if (amount < 0) this.#unchangedReads = 0;
    }
    account.balance = Math.max(ENTRY_MIN, Math.min(HITS_MAX, account.balance + amount));
  }

  #accountOf(key: string): Account {
    const account = this.#accounts.get(key) ?? { balance: 0 };
    this.#accounts.delete(key);
    this.#accounts.set(key, account);
    if (this.#accounts.size > ENTRIES_MAX) this.#accounts.delete(this.#accounts.keys().next().value as string);
    return account;
  }
}
