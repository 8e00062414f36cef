import { Claim, type Holder, LOCK, type Primitive } from "./claim.js";
import type { Context } from "./context.js";
import { BusyError, ConfigurationError, hasCode, isOutage, UnavailableError } from "./errors.js";
import { LockOperation } from "./lock-batches.js";
import { CLAIM_MILLIS } from "./session.js";
import type { Request } from "./transport.js";
import { type Duration, members, millis, segment } from "./values.js";
import { type Abortable, abortable, ignore, now, pause, RETRY_MILLIS, Scope } from "./waiting.js";

const WAIT_MAX_MILLIS = 600_000;
const GRACE_MILLIS = 2000;
const REPEATED = ["session-gone", "wait-timeout", "grant-unclaimed", "ticket-unknown"];

export interface WaitOptions extends Abortable {
  /** How long to wait before throwing `BusyError`. The default is no limit. */
  wait?: Duration;
}

interface Outcome extends Holder {
  state: string;
  ticket: string;
  leaseMillis?: number | null;
}

/** Acquires a lock, permits or leadership. If the session is lost meanwhile, the wait continues in a new one. */
export async function acquire(
  context: Context,
  primitive: Primitive,
  name: string,
  { wait, signal, ...options }: WaitOptions & Record<string, unknown>,
): Promise<Claim> {
  segment(name);
  const body = members(options);
  const limit = wait === undefined ? Infinity : millis("wait", wait);
  const deadline = now() + limit;
  const scope = new Scope(limit ? limit + GRACE_MILLIS : Infinity, signal, context.granting.signal);
  let cause: unknown;
  try {
    while (!scope.signal.aborted) {
      try {
        const claim = new Claim(await context.session(scope.signal), primitive, name);
        if (primitive === LOCK) await tryInBatch(claim, body, scope.signal);
        if (!claim.token && claim.check()) await new Attempt(claim, deadline, body, scope.signal).run();
        // An expired lease is reported to the caller, because another attempt might fare no better.
        if (claim.token && (claim.check() || now() >= claim.leaseEnd)) return claim;
      } catch (error) {
        if (scope.signal.aborted) break;
        if (canOutwait(error, deadline)) {
          cause = error;
          context.config.warn("waiting for the cluster", error);
          await pause(RETRY_MILLIS, scope.signal);
        } else if (!hasCode(error, ...REPEATED) || (error instanceof BusyError && now() >= deadline)) {
          throw error;
        }
      }
    }
  } finally {
    scope.dispose();
  }
  signal?.throwIfAborted();
  context.granting.signal.throwIfAborted();
  throw new UnavailableError(`the cluster did not respond within the wait for ${name}`, { cause });
}

function canOutwait(error: unknown, deadline: number): boolean {
  return isOutage(error) && !(error instanceof ConfigurationError) && now() < deadline;
}

/** Takes a free lock in a request that concurrent callers share. If the caller gives up, it is undone in the background. */
async function tryInBatch(claim: Claim, options: object, signal: AbortSignal): Promise<void> {
  const { session, owner } = claim;
  const operation = new LockOperation(claim.name, "acquire", { ...options, session: session.id, owner });
  const start = now();
  const send = async (signal?: AbortSignal) => {
    const { held } = (await session.lockBatches.send(operation, signal)) ?? {};
    claim.token = held?.token ?? "";
    return held;
  };
  const withdraw = async () => {
    if (await session.retry(send)) await claim.release();
  };
  try {
    const held = await send(signal);
    if (held?.leaseMillis) claim.leaseUntil(start + held.leaseMillis);
  } catch (error) {
    claim.forget();
    if (operation.uncertain && session.isAlive()) withdraw().catch(ignore);
    throw error;
  }
}

/** One request and the wait for its ticket. If the caller gives up, it is undone in the background. */
class Attempt {
  readonly #request: Request;

  constructor(
    private readonly claim: Claim,
    private readonly deadline: number,
    options: object,
    private readonly signal: AbortSignal,
  ) {
    const wait = Math.min(deadline - now(), WAIT_MAX_MILLIS);
    const waiting = wait > 0 && members({ wait, claim: CLAIM_MILLIS });
    const body = { ...options, ...waiting, session: claim.session.id, [claim.primitive.owner]: claim.owner };
    this.#request = {
      method: "POST",
      path: `${claim.path}/${claim.primitive.acquire}`,
      body,
      query: { poll: "0s" },
      lane: "acquisition",
    };
  }

  /** Returns when the claim has a token, or was lost. */
  async run(): Promise<void> {
    const { claim } = this;
    try {
      await this.#send(this.#request);
      while (!claim.token && claim.check()) {
        // The session announces the end of the wait.
        await pause(this.deadline - now(), claim.changed.signal, this.signal);
        claim.changed = new AbortController();
        if (claim.check()) await this.#readTicket();
      }
    } catch (error) {
      claim.forget();
      if ((claim.ticket || this.#request.uncertain) && claim.session.isAlive()) this.#withdraw().catch(ignore);
      throw error;
    }
  }

  async #readTicket(): Promise<void> {
    const { claim } = this;
    try {
      const read = () => this.#send({ method: "GET", path: claim.ticket, query: { wait: "0s" } });
      await abortable(claim.session.queueTicketRead(read), this.signal);
    } catch (error) {
      if (this.signal.aborted || !canOutwait(error, this.deadline)) throw error;
      claim.changed.abort(); // the ticket keeps its position
      return pause(RETRY_MILLIS, this.signal);
    }
    if (!claim.token && now() >= this.deadline) {
      throw new BusyError(`${claim.name} was still held by others when the wait ended`, "wait-timeout", {
        status: 409,
      });
    }
  }

  async #send(request: Request): Promise<void> {
    const outcome = await this.claim.session.send<Outcome>(request, this.signal);
    this.#adopt(outcome);
    if (this.claim.token && outcome.leaseMillis) this.claim.leaseUntil((request.sent ?? 0) + outcome.leaseMillis);
  }

  #adopt(outcome: Outcome): void {
    const { primitive, path } = this.claim;
    if (outcome.state === "WAITING")
      this.claim.ticket = `${primitive === LOCK ? "" : `${path}/`}tickets/${outcome.ticket}`;
    else this.claim.token = outcome[primitive.token];
  }

  /** Repeats the request to learn its outcome, and undoes that. */
  async #withdraw(): Promise<void> {
    const { claim } = this;
    try {
      if (!claim.ticket) this.#adopt(await claim.session.deliver(this.#request));
      if (claim.ticket) {
        await claim.session.deliver({ method: "DELETE", path: claim.ticket, query: { session: claim.session.id } });
        return;
      }
    } catch {
      // A grant can outlast its ticket.
      claim.token = (await claim.readHolders()).get(claim.owner) ?? "";
    }
    if (claim.token) await claim.release();
  }
}
