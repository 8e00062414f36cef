import { type Claim, LOCK } from "./claim.js";
import { ClosedError, GrantLostError } from "./errors.js";
import { type Duration, members, millis, segment } from "./values.js";
import { atMost, ignore, now } from "./waiting.js";

/** A lock, permits or leadership. */
export class Grant implements AsyncDisposable {
  readonly name: string;
  /** The fencing token; in an election, the term. */
  readonly token: bigint;
  /** Aborts with a `GrantLostError` on a loss, or with a `ClosedError` when the grant's candidacy closes. */
  readonly signal: AbortSignal;
  readonly #timeout: number;

  constructor(
    protected readonly claim: Claim,
    timeout: number,
  ) {
    this.name = claim.name;
    this.token = BigInt(claim.token);
    this.signal = claim.work.signal;
    this.#timeout = timeout;
  }

  /** Reads the clock, so unlike `signal` it is current even after the event loop was blocked. */
  get held(): boolean {
    return this.claim.check();
  }

  /** Throws `GrantLostError` after a loss. In an outage, resolves after the request timeout and keeps trying. */
  async release(): Promise<void> {
    const { claim } = this;
    const held = claim.check();
    if (claim.released) return;
    claim.released = true;
    if (held) return atMost(this.#timeout, claim.release());
    // A lease ends slightly later on the server.
    if (claim.session.isAlive()) claim.release().catch(ignore);
    throw claim.loss;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /** @internal */
  get isLock(): boolean {
    return this.claim.primitive === LOCK;
  }

  protected async change(action: string, options: object): Promise<void> {
    this.requireHeld();
    try {
      await this.claim.session.send(this.claim.request(action, options));
    } catch (error) {
      if (!(error instanceof GrantLostError)) throw error;
      this.claim.lose(error.message);
    }
    this.requireHeld();
  }

  protected requireHeld(): void {
    if (!this.held) throw this.claim.loss ?? new ClosedError(`the grant of ${this.name}`);
  }
}

/** A lock, or permits of a semaphore. */
export class Hold extends Grant {
  /** Extends the lease to this time from now. */
  async extend(lease: Duration): Promise<void> {
    if (this.claim.leaseEnd === Infinity)
      throw new TypeError(`${this.name} has no lease to extend; it is held until it is released`);
    const end = now() + millis("lease", lease);
    if (end <= this.claim.leaseEnd) return this.requireHeld();
    await this.change("extend", members({ lease }));
    this.claim.leaseUntil(end);
  }
}

/** One term as the leader. Releasing it resigns. */
export class Leadership extends Grant {
  /** Changes the value that observers of the election see. */
  proclaim(value: string): Promise<void> {
    return this.change("proclaim", { value });
  }
}

export interface Guarded {
  /** Makes the change fail with `guard-failed` unless this lock is still held. */
  guard?: Hold | undefined;
}

export function fence(guard: Hold | undefined): Record<string, string> {
  // A plain name and token, as passed on by the holder, also identify a lock.
  if (guard && (guard.isLock === false || guard.token === undefined)) {
    throw new TypeError("guard must be the hold of a lock; permits and terms cannot guard a change");
  }
  return guard ? { "If-Fence": `lock=${segment(guard.name)};token=${guard.token}` } : {};
}

/** Runs the work and releases the grant. A loss takes precedence over the work's error, which becomes its cause. */
export async function holding<G extends Grant, T>(grant: G, work: (grant: G) => T): Promise<Awaited<T>> {
  let failure: unknown;
  try {
    if (!grant.held) throw grant.signal.reason;
    return await work(grant);
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    await grant.release().catch((error: Error) => {
      if (failure !== undefined && failure !== error) error.cause ??= failure;
      throw error;
    });
  }
}
