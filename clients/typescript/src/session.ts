import type { Config } from "./config.js";
import { hasCode, isOutage, NotAllowedError } from "./errors.js";
import { LockBatches } from "./lock-batches.js";
import type { Request, Transport } from "./transport.js";
import { renewal } from "./turns.js";
import { ignore, now, pause, RETRY_MILLIS, Sequencer } from "./waiting.js";

/** The time to claim a grant, which must outlast a leader election. */
export const CLAIM_MILLIS = 10_000;
const FEED_MILLIS = 5000;
const LISTED_HOLDERS_MAX = 100;
const TICKET_READS_MAX = 4;
const EVENTS =
  "lock.lost,lock.granted,lock.wait-ended,semaphore.lost,semaphore.granted,semaphore.wait-ended," +
  "election.lost,election.elected,election.wait-ended";

export interface OpenedSession {
  session: string;
  ttlMillis: number;
}

/** A claim as its session sees it, in order to report its events and its loss, and to await its release. */
interface RegisteredClaim {
  readonly name: string;
  readonly owner: string;
  readonly ticket: string;
  readonly token: string;
  readonly released: boolean;
  readonly changed: AbortController;
  lose(reason: string): void;
  readHolders(): Promise<Map<string, string>>;
}

interface EventPage {
  events: { type: string; owner?: string; candidate?: string; cause?: string }[];
  last: string;
}

/** What a session owns. The lists are truncated, and `counts` has their full lengths. */
interface SessionState extends Record<"holds" | "permits" | "leads", { owner?: string; candidate?: string }[]> {
  counts: Record<"waits" | "permitWaits" | "candidacies", number>;
}

/** Usable for four fifths of the TTL after the last confirmed keepalive was sent, and never again afterwards. */
export class Session {
  readonly id: string;
  readonly claims = new Map<string, RegisteredClaim>();
  readonly lockBatches: LockBatches;
  readonly #life = new AbortController();
  readonly ended: AbortSignal = this.#life.signal;
  readonly #transport: Transport;
  readonly #ttl: number;
  readonly #ticketReads = new Sequencer();
  #readCount = 0;
  #confirmed: number;

  constructor(transport: Transport, opened: OpenedSession, sent: number, { sharesRequests, warn }: Config) {
    this.id = opened.session;
    this.lockBatches = new LockBatches(sharesRequests, (request, signal) => this.send(request, signal));
    this.#transport = transport;
    this.#ttl = opened.ttlMillis;
    this.#confirmed = sent;
    void this.#keepAlive(warn);
    void this.#followFeed();
    void this.#checkWaits();
  }

  /** Reads the clock, because the process may have been paused. */
  isAlive(): boolean {
    if (!this.ended.aborted && this.#remaining() <= 0) this.end("no node confirmed the session in time");
    return !this.ended.aborted;
  }

  end(reason: string): void {
    this.#life.abort();
    for (const claim of this.claims.values()) claim.lose(reason);
  }

  /** Ends the session here and in the cluster, which releases its grants. */
  async delete(timeout: number): Promise<void> {
    if (!this.isAlive()) return;
    this.end("the client was closed");
    await this.send({ method: "DELETE", path: `sessions/${this.id}`, timeout, lane: "unlimited" }).catch(ignore);
  }

  async send<T>(request: Request, signal?: AbortSignal): Promise<T> {
    request.lane ??= "completion";
    try {
      return await this.#transport.json<T>(request, signal);
    } catch (error) {
      if (hasCode(error, "session-gone")) this.end("the session has ended");
      throw error;
    }
  }

  /** Retries a request for as long as the session is alive. */
  deliver<T>(request: Request): Promise<T> {
    return this.retry(() => this.send<T>(request));
  }

  /** Retries a call that sends a request, for as long as the session is alive. */
  async retry<T>(call: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (!this.isAlive() || !(isOutage(error) || hasCode(error, "unauthenticated"))) throw error;
      }
      await pause(RETRY_MILLIS);
    }
  }

  /** Reads few tickets at a time, so that many waiters do not crowd out a release. */
  queueTicketRead(read: () => Promise<void>): Promise<void> {
    return this.#ticketReads.run(this.#readCount++ % TICKET_READS_MAX, read);
  }

  #remaining(): number {
    return this.#confirmed + this.#ttl * 0.8 - now();
  }

  async #keepAlive(warn: Config["warn"]): Promise<void> {
    for (;;) {
      const due = this.#confirmed + Math.min(this.#ttl / 3, 60_000) - now();
      await pause(Math.min(Math.max(due, RETRY_MILLIS), this.#remaining()), this.ended);
      if (!this.isAlive()) return;
      const request: Request = {
        method: "POST",
        path: `sessions/${this.id}/keepalive`,
        timeout: this.#remaining(),
        heartbeat: this.#ttl / 30,
        lane: "unlimited",
      };
      try {
        await renewal(this.send(request, this.ended));
        if (this.isAlive()) this.#confirmed = request.sent ?? this.#confirmed;
      } catch (error) {
        if (this.isAlive()) warn("a keepalive failed", error);
      }
    }
  }

  async #followFeed(): Promise<void> {
    const path = `sessions/${this.id}/events`;
    let since = "oldest";
    while (this.isAlive()) {
      const wait = since === "oldest" ? 0 : FEED_MILLIS;
      const query = { types: EVENTS, waited: true, since, wait: `${wait}ms` };
      try {
        const page = await this.send<EventPage>({ method: "GET", path, query, wait, lane: "unlimited" }, this.ended);
        for (const event of page.events) {
          const claim = this.claims.get(event.owner ?? event.candidate ?? "");
          claim?.changed.abort();
          if (event.type.endsWith(".lost")) claim?.lose(`the server revoked it (${event.cause})`);
        }
        // Only now, so that no second gap can follow unnoticed.
        if (since === "oldest") await this.#readClaims();
        since = page.last;
      } catch (error) {
        if (hasCode(error, "events-compacted")) since = "oldest";
        await pause(error instanceof NotAllowedError ? FEED_MILLIS : RETRY_MILLIS, this.ended);
      }
    }
  }

  /** Finds grants in time to claim them even if the feed is silent, with one request for any number of waiters. */
  async #checkWaits(): Promise<void> {
    while (this.isAlive()) {
      await pause(CLAIM_MILLIS / 2, this.ended);
      const waiters = [...this.claims.values()].filter((claim) => claim.ticket && !claim.token);
      if (!waiters.length) continue;
      const ended = await this.#endedWaits(waiters).catch(() => waiters);
      for (const claim of ended) claim.changed.abort();
    }
  }

  /** Returns the waiters that have a grant, or all of them if another wait has ended unnoticed. */
  async #endedWaits(waiters: RegisteredClaim[]): Promise<RegisteredClaim[]> {
    const request: Request = { method: "GET", path: `sessions/${this.id}`, lane: "unlimited" };
    const { holds, permits, leads, counts } = await this.deliver<SessionState>(request);
    const owners = new Set([...holds, ...permits, ...leads].map((grant) => grant.owner ?? grant.candidate));
    const others = waiters.filter(({ owner, token }) => !token && !owners.has(owner) && this.claims.has(owner));
    const areWaiting = others.length <= counts.waits + counts.permitWaits + counts.candidacies;
    return areWaiting ? waiters.filter(({ owner }) => owners.has(owner)) : waiters;
  }

  async #readClaims(): Promise<void> {
    for (const claim of [...this.claims.values()]) {
      claim.changed.abort();
      if (!claim.token) continue;
      const holders = await claim.readHolders();
      if (!holders.has(claim.owner) && holders.size < LISTED_HOLDERS_MAX) claim.lose("the server revoked it");
    }
  }
}
