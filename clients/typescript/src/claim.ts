import { randomBytes } from "node:crypto";
import { GrantLostError, isOutage } from "./errors.js";
import { LockOperation } from "./lock-batches.js";
import type { Session } from "./session.js";
import type { Request } from "./transport.js";
import { segment } from "./values.js";
import { now, Scope } from "./waiting.js";

/** The path segments and field names in which the HTTP APIs of locks, semaphores and elections differ. */
export interface Primitive {
  collection: string;
  acquire: string;
  release: string;
  owner: "owner" | "candidate";
  token: "token" | "term";
}

export const LOCK: Primitive = {
  collection: "locks",
  acquire: "acquire",
  release: "release",
  owner: "owner",
  token: "token",
};
export const SEMAPHORE: Primitive = { ...LOCK, collection: "semaphores" };
export const ELECTION: Primitive = {
  collection: "elections",
  acquire: "campaign",
  release: "resign",
  owner: "candidate",
  token: "term",
};

export type Holder = Record<Primitive["owner" | "token"], string>;

/**
 * The state of one acquisition of a lock, a permit or a leadership, until its release or loss. It is registered with the
 * session before the request is sent, because an event about the acquisition can arrive before the response.
 */
export class Claim {
  readonly owner = `${process.pid}-${randomBytes(8).toString("hex")}`;
  readonly path: string;
  /** Aborted when the holder's work should stop. */
  readonly work = new AbortController();
  /** Aborted when the ticket should be read. */
  changed = new AbortController();
  /** The path of the ticket, if the request had to wait. */
  ticket = "";
  token = "";
  leaseEnd = Infinity;
  released = false;
  loss: GrantLostError | undefined;
  #lease: Scope | undefined;

  constructor(
    readonly session: Session,
    readonly primitive: Primitive,
    readonly name: string,
  ) {
    this.path = `${primitive.collection}/${segment(name)}`;
    session.claims.set(this.owner, this);
  }

  /** Returns whether the claim is still valid, and records its loss if the session or the lease has ended. */
  check(): boolean {
    if (!this.session.isAlive()) this.lose("the session has ended");
    if (now() >= this.leaseEnd) this.lose("its lease has expired");
    return !this.released && !this.loss;
  }

  lose(reason: string): void {
    if (this.released || this.loss) return;
    this.loss = new GrantLostError(`${this.name} was lost: ${reason}`, "grant-lost");
    this.forget();
    this.work.abort(this.loss);
  }

  /** Replaces the end of the lease, and schedules a check for that time. */
  leaseUntil(end: number): void {
    if (this.loss) return;
    this.leaseEnd = end;
    this.#lease?.dispose();
    this.#lease = new Scope(end - now());
    this.#lease.signal.addEventListener("abort", () => this.check());
  }

  /** Unregisters the claim from the session, and stops its timer and any wait for its ticket. */
  forget(): void {
    this.session.claims.delete(this.owner);
    this.changed.abort();
    this.#lease?.dispose();
  }

  /** Builds a request that identifies the grant by its session and token. */
  request(action: string, options?: object): Request {
    const owner = this.primitive === ELECTION ? undefined : this.owner;
    const body = { ...options, session: this.session.id, owner, [this.primitive.token]: this.token };
    return { method: "POST", path: `${this.path}/${action}`, body };
  }

  /** Returns the tokens by owner. */
  async readHolders(): Promise<Map<string, string>> {
    const request: Request = { method: "GET", path: this.path, accept: ["semaphore-unknown"] };
    const { leader, holders = [] } = await this.session.deliver<{ leader?: Holder; holders?: Holder[] }>(request);
    return new Map(
      (leader ? [leader] : holders).map((each) => [each[this.primitive.owner], each[this.primitive.token]]),
    );
  }

  async release(): Promise<void> {
    const { session, primitive } = this;
    const request = this.request(primitive.release);
    try {
      if (primitive === LOCK) {
        const operation = new LockOperation(this.name, "release", request.body);
        if ((await session.retry(() => session.lockBatches.send(operation)))?.released) return;
      }
      await session.deliver(request);
    } catch (error) {
      if (!isOutage(error)) throw error;
    } finally {
      this.forget();
    }
  }
}
