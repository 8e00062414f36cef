import type { Content } from "./content.js";
import { abortable, ignore } from "./waiting.js";

/**
 * A caller that has missed a key. One such caller polls a node for the entry or its lease, and the others follow it. If
 * it obtains the lease, its load begins after their calls, so they may use the value even if the cache refuses it.
 */
export class FillWaiter {
  /** The result of the first successful load that this caller has followed. */
  shared: { body: Content | undefined } | undefined;
  readonly #followers: FillWaiter[] = [];
  #wake = ignore;

  /** Waits until the other caller's poll ends, or a result is shared. */
  follow(poller: FillWaiter, signal: AbortSignal | undefined): Promise<void> {
    poller.#followers.push(this);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    return abortable(promise, signal);
  }

  wakeFollowers(): void {
    for (const follower of this.#followers) follower.#wake();
  }

  share(body: Content | undefined): void {
    for (const follower of this.#followers) follower.shared ??= { body };
    this.wakeFollowers();
  }
}
