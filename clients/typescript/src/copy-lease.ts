import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "./config.js";
import { CopyTable, Moment } from "./copy-table.js";
import { ConfigurationError, fromProblem, hasCode, isOutage, type Problem } from "./errors.js";
import type { Request, Transport } from "./transport.js";
import { segment } from "./values.js";
import { ignore, now } from "./waiting.js";

const IDLE_MILLIS = 60_000;
const HOLD_MILLIS = 500;
const REQUEST_MILLIS = 3000;
const CLOSE_MILLIS = 1000;
const REOPEN_MILLIS = 100;
const UNSUPPORTED_REOPEN_MILLIS = 10_000;
const REFUSED = "cache-lease-refused";

interface Renewal {
  lease: string;
  leaseMillis: number;
  invalidations: { sequence: number | string; cache: string; key?: string }[];
}

/** All clients share one listener for the exit, because Node warns about more than ten. */
const openLeases = new Set<CopyLease>();

function releaseAll(): void {
  for (const lease of openLeases) void lease.release();
}

/**
 * Maintains the lease under which a client keeps copies of cache entries, as long as the application reads any. It
 * polls the lease, applies the invalidations that it receives, and confirms them with its next poll.
 */
export class CopyLease {
  #table: CopyTable | undefined;
  /** Defined from the request for a lease until it has been closed. */
  #term: { ending: AbortController; ended: Promise<void> } | undefined;
  #reopenAt = 0;
  #isUsed = false;
  #isClosed = false;
  #hasWarned = false;

  /** @param client the name under which the nodes list and penalize this client */
  constructor(
    private readonly transport: Transport,
    private readonly config: Config,
    readonly client: string,
  ) {}

  /** Returns the copies under the current lease. If there is no lease, requests one in the background. */
  table(): CopyTable | undefined {
    this.#isUsed = true;
    if (!this.#term && !this.#isClosed && now() >= this.#reopenAt) {
      const ending = new AbortController();
      this.#term = { ending, ended: this.#maintain(ending.signal) };
    }
    return this.#table;
  }

  /** Drops the copies, and then notifies the node, so that no change waits. A later read opens another lease. */
  async release(): Promise<void> {
    this.#table = undefined;
    this.#term?.ending.abort();
    await this.#term?.ended;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.release();
  }

  async #maintain(ending: AbortSignal): Promise<void> {
    const leases = `cache-clients/${segment(this.client)}/leases`;
    let table: CopyTable | undefined;
    if (!openLeases.size) process.on("beforeExit", releaseAll);
    openLeases.add(this);
    try {
      const { lease, node, until } = await this.#send({ method: "POST", path: leases, body: {} }, ending);
      table = new CopyTable(lease, node, until, this.config.localCopyBytes);
      if (!ending.aborted) this.#table = table;
      await this.#pollWhileUsed(`${leases}/${lease}/poll`, table, ending);
    } catch (error) {
      if (!ending.aborted) this.#postpone(error);
    }
    this.#table = undefined;
    openLeases.delete(this);
    if (!openLeases.size) process.off("beforeExit", releaseAll);
    if (table) {
      const request: Request = { method: "DELETE", path: `${leases}/${table.lease}`, route: { leader: table.node } };
      await this.transport.send({ ...request, timeout: CLOSE_MILLIS, lane: "unlimited" }).catch(ignore);
    }
    this.#term = undefined;
  }

  async #pollWhileUsed(path: string, table: CopyTable, ending: AbortSignal): Promise<void> {
    let confirmed: number | string = 0;
    for (let usedAt = now(); now() - usedAt < IDLE_MILLIS;) {
      const request: Request = { method: "POST", path, body: { confirmed }, route: { leader: table.node } };
      const { invalidations, until } = await this.#send({ ...request, wait: HOLD_MILLIS, background: true }, ending);
      for (const { sequence, cache, key } of invalidations) {
        table.invalidate(cache, key);
        confirmed = sequence;
      }
      table.until = until;
      if (this.#isUsed) usedAt = now();
      this.#isUsed = false;
      this.#hasWarned = false;
      // A request through the application's `fetch` keeps the process alive, so it can exit only between two polls.
      if (this.config.fetch && !invalidations.length) await sleep(1, undefined, { ref: false, signal: ending });
    }
  }

  /** Opens or renews the lease. A refusal is not retried, because it lasts for many seconds. */
  async #send(request: Request, ending: AbortSignal): Promise<Renewal & { node: string | undefined; until: Moment }> {
    const sent = new Moment();
    const limited: Request = { ...request, accept: [REFUSED], readOnly: true, timeout: REQUEST_MILLIS };
    const { code, header, content } = await this.transport.send({ ...limited, lane: "unlimited" }, ending);
    if (code) {
      this.#reopenAt = now() + 1000 * (Number(header("Retry-After")) || 0);
      throw fromProblem(content.json() as Problem);
    }
    const renewal = content.json() as Renewal;
    return { ...renewal, node: header("Holdfast-Node"), until: sent.plus(renewal.leaseMillis) };
  }

  /** Keeps readers from requesting the next lease too early, and reports a failure that may need a remedy. */
  #postpone(error: unknown): void {
    const isRoutine = hasCode(error, "cache-lease-gone") || (isOutage(error) && !(error instanceof ConfigurationError));
    const delay = isRoutine || hasCode(error, REFUSED) ? REOPEN_MILLIS : UNSUPPORTED_REOPEN_MILLIS;
    this.#reopenAt = Math.max(this.#reopenAt, now() + delay);
    if (isRoutine || this.#hasWarned) return;
    this.#hasWarned = true;
    this.config.warn("caches are read without local copies, because no lease was granted", error);
  }
}
