import { setTimeout as sleep } from "node:timers/promises";
import { fromProblem, HoldfastError, hasCode, isOutage, OutcomeUnknownError, UnavailableError } from "./errors.js";
import { type Reply, type Request, TRANSIENT } from "./transport.js";
import { abortable, ignore, RETRY_MILLIS } from "./waiting.js";

/** For each cache, and for keys and tags separately. */
const PENDING_MAX = 10_000;
const BATCH_KEYS_MAX = 500;

type Kind = "keys" | "tags";

/** Each key or tag has the number of its latest failure, which an earlier attempt does not make up for. */
interface Backlog extends Record<Kind, Map<string, number>> {
  attempt?: Promise<void> | undefined;
}

/**
 * Completes the deletions and purges that an outage has interrupted, so that their entries do not return afterwards.
 * Caches are identified by their paths, and entries by their stored keys.
 */
export class PendingDeletions {
  readonly #backlogs = new Map<string, Backlog>();
  #failures = 0;

  constructor(
    private readonly send: (request: Request) => Promise<Reply>,
    private readonly warn: (message: string, cause: unknown) => void,
  ) {}

  /** Returns the result of a deletion. If that fails temporarily, repeats it in the background. */
  async track<R>(cache: string, kind: Kind, names: readonly string[], deletion: Promise<R>): Promise<R> {
    try {
      return await deletion;
    } catch (error) {
      if (!isTemporary(error) || !this.#add(cache, kind, names)) throw error;
      throw new OutcomeUnknownError(`${error.message}; the client repeats the deletion`, { cause: error });
    }
  }

  hasKey(cache: string, key: string): boolean {
    return this.#backlogs.get(cache)?.keys.has(key) ?? false;
  }

  /** Returns whether an entry with one of the keys, by default any, may be waiting for its deletion. */
  affects(cache: string, keys?: readonly string[]): boolean {
    const backlog = this.#backlogs.get(cache);
    if (!backlog) return false;
    return backlog.tags.size > 0 || (keys ? keys.some((key) => backlog.keys.has(key)) : backlog.keys.size > 0);
  }

  /** Precedes each read and write, which must neither see a deleted value nor be undone by a late deletion. */
  async complete(cache: string, keys?: readonly string[], signal?: AbortSignal): Promise<void> {
    while (this.affects(cache, keys)) {
      try {
        await abortable(this.#attempt(cache), signal);
      } catch (cause) {
        signal?.throwIfAborted();
        if (!this.affects(cache, keys)) return;
        throw new UnavailableError(`an earlier deletion in ${cache} is pending, so the request was not sent`, {
          cause,
        });
      }
    }
  }

  #add(cache: string, kind: Kind, names: readonly string[]): boolean {
    const known = this.#backlogs.get(cache);
    const backlog = known ?? { keys: new Map(), tags: new Map() };
    const pending = backlog[kind];
    if (pending.size + names.filter((name) => !pending.has(name)).length > PENDING_MAX) return false;
    for (const name of names) pending.set(name, ++this.#failures);
    if (!known) {
      this.#backlogs.set(cache, backlog);
      void this.#repeat(cache);
    }
    return true;
  }

  async #repeat(cache: string): Promise<void> {
    do {
      await sleep(RETRY_MILLIS, undefined, { ref: false }); // an outage must not keep the process alive
      await this.#attempt(cache).catch(ignore);
    } while (this.affects(cache));
    this.#backlogs.delete(cache);
  }

  /** One attempt runs at a time, so none is in progress for a key that is no longer pending. */
  #attempt(cache: string): Promise<void> {
    const backlog = this.#backlogs.get(cache) as Backlog;
    backlog.attempt ??= this.#sendAll(cache, backlog).finally(() => {
      backlog.attempt = undefined;
    });
    return backlog.attempt;
  }

  async #sendAll(cache: string, { keys, tags }: Backlog): Promise<void> {
    for (const [tag, number] of [...tags]) {
      await this.#post(`${cache}/purge`, { tags: [tag] });
      if (tags.get(tag) === number) tags.delete(tag);
    }
    let failure: HoldfastError | undefined;
    for (const pending = keys.entries(); ;) {
      const batch = new Map(pending.take(BATCH_KEYS_MAX));
      if (!batch.size) break;
      const items = Array.from(batch.keys(), (key) => ({ key }));
      const reply = await this.#post(`${cache}/entries/batch-delete`, { items });
      const result = reply?.content.json() as { items: { key: string; status: number }[] } | undefined;
      for (const row of result?.items.filter(({ status }) => isTemporaryStatus(status)) ?? []) {
        batch.delete(row.key);
        failure = fromProblem(row);
      }
      for (const [key, number] of batch) if (keys.get(key) === number) keys.delete(key);
    }
    if (failure) throw failure;
  }

  /** Returns undefined if the request can never succeed. */
  async #post(path: string, body: object): Promise<Reply | undefined> {
    try {
      return await this.send({ method: "POST", path, body });
    } catch (error) {
      if (isTemporary(error)) throw error;
      if (!hasCode(error, "cache-unknown")) this.warn(`giving up the pending deletions of ${path}`, error);
      return undefined;
    }
  }
}

function isTemporary(error: unknown): error is HoldfastError {
  return isOutage(error) || (error instanceof HoldfastError && isTemporaryStatus(error.status ?? 0));
}

function isTemporaryStatus(status: number): boolean {
  return status === 429 || TRANSIENT.includes(status);
}
