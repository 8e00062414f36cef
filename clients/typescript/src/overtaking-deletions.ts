import { nextTick } from "node:process";

/**
 * The deletions that may have overtaken a write. Keyv serializes a value asynchronously, so a write reaches its store
 * after a deletion that was called later in the same turn of the event loop.
 */
export class OvertakingDeletions {
  readonly #keys = new Set<string>();
  #all = false;

  /** Remembers the deletion until it or the turn has ended, and returns its result. */
  record<R>(keys: readonly string[] | "all", deletion: Promise<R>): Promise<R> {
    const mark = (isDeleted: boolean) => {
      if (keys === "all") this.#all = isDeleted;
      else for (const key of keys) this.#keys[isDeleted ? "add" : "delete"](key);
    };
    const remove = () => mark(false);
    mark(true);
    void Promise.resolve().then(() => nextTick(remove)); // after all promise jobs of this turn
    return deletion.finally(remove);
  }

  covers(key: string): boolean {
    return this.#all || this.#keys.has(key);
  }

  forget(key: string): void {
    this.#keys.delete(key);
  }
}
