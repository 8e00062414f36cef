import { ignore } from "./waiting.js";

interface Change {
  /** Set while a later write can still take the place of this one. */
  replace?: ((work: () => Promise<boolean>) => Promise<boolean>) | undefined;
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

  /** Like `change`, but replaces a write that is still waiting, so that the writes of a busy key do not pile up. */
  write(key: string, work: () => Promise<boolean>): Promise<boolean> {
    const replace = this.#latest.get(key)?.replace;
    if (replace) return replace(work);
    let latestWork = work;
    const result = this.change([key], () => {
      change.replace = undefined;
      return latestWork();
    });
    const change = this.#latest.get(key) as Change;
    change.replace = (later) => {
      latestWork = later;
      return result;
    };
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
