import { ignore } from "./waiting.js";

interface Change {
  /** Set until a write or deletion starts, while a later one of the same kind can take its place. */
  waiting?: { kind: "write" | "delete"; work: () => Promise<boolean>; result: Promise<boolean> } | undefined;
  ended: Promise<void>;
}

/** Runs the calls for each key in the order in which they were made, as one connection would. Keys are independent. */
export class KeyOrder {
  readonly #latest = new Map<string, Change>();
  #clearing: Promise<void> | undefined;

  /** Waits for the earlier changes of the keys. */
  async after(keys: Iterable<string>): Promise<void> {
    if (!this.#latest.size && !this.#clearing) return;
    await Promise.all([this.#clearing, ...Array.from(keys, (key) => this.#latest.get(key)?.ended)]);
  }

  change<R>(keys: readonly string[], work: () => Promise<R>): Promise<R> {
    const result = this.after(keys).then(work);
    const end = () => {
      for (const key of keys) if (this.#latest.get(key) === change) this.#latest.delete(key);
    };
    const change: Change = { ended: result.then(end, end) };
    for (const key of keys) this.#latest.set(key, change);
    return result;
  }

  /** Like `change`, but replaces a waiting change of the same kind, so that those of a busy key do not pile up. */
  merge(kind: "write" | "delete", key: string, work: () => Promise<boolean>): Promise<boolean> {
    const earlier = this.#latest.get(key)?.waiting;
    if (earlier?.kind === kind) {
      earlier.work = work;
      return kind === "write" ? earlier.result : earlier.result.then(() => false); // only the first finds a value
    }
    const result: Promise<boolean> = this.change([key], () => {
      change.waiting = undefined;
      return waiting.work();
    });
    const waiting = { kind, work, result };
    const change = this.#latest.get(key) as Change;
    change.waiting = waiting;
    return result;
  }

  /** Runs a change of all keys. */
  clear(work: () => Promise<void>): Promise<void> {
    const result = this.after(this.#latest.keys()).then(work);
    const ended = result.catch(ignore).then(() => {
      if (this.#clearing === ended) this.#clearing = undefined;
    });
    this.#latest.clear();
    this.#clearing = ended;
    return result;
  }
}
