import { randomUUID } from "node:crypto";
import { isOutage } from "./errors.js";
import { Gatherer } from "./gatherer.js";
import type { Request } from "./transport.js";
import { Scope } from "./waiting.js";

const OPERATIONS_MAX = 128;

/** An acquisition that does not wait, or a release. Sending the same object again repeats it with the same key. */
export class LockOperation {
  readonly key = randomUUID();
  /** Whether a failed attempt may have taken effect. Then only a batch can repeat it. */
  uncertain = false;

  constructor(
    readonly lock: string,
    readonly action: "acquire" | "release",
    readonly body: unknown,
  ) {}
}

export interface LockResult {
  held?: { token: string; leaseMillis?: number | null };
  released?: object;
  problem?: { code: string };
}

interface Call {
  operation: LockOperation;
  signal: AbortSignal | undefined;
}

/** Lets concurrent operations on locks share a request. */
export class LockBatches {
  readonly #gatherer = new Gatherer(OPERATIONS_MAX, (calls: Call[]) => this.#share(calls));

  constructor(
    private readonly isEnabled: boolean,
    private readonly post: (request: Request, signal: AbortSignal) => Promise<{ results: LockResult[] }>,
  ) {}

  /**
   * Returns neither a hold nor a release if the operation has had no effect, because it was not shared or was refused.
   * The caller then sends an ordinary request, which can wait and which reports the cause.
   */
  async send(operation: LockOperation, signal?: AbortSignal): Promise<LockResult | undefined> {
    if (!this.isEnabled) return undefined;
    const call = { operation, signal };
    const result = await this.#gatherer.add(operation.action, call);
    // A rate limit says nothing about an earlier attempt. Alone, the operation is retried until it is admitted.
    const isUnanswered = !result || result.problem?.code === "rate-limit";
    return operation.uncertain && isUnanswered ? (await this.#post([call]))[0] : result;
  }

  async #share(calls: Call[]): Promise<(LockResult | undefined)[]> {
    // Callers of one lock would only be refused.
    const byLock = Map.groupBy(calls, ({ operation }) => operation.lock);
    const shared = calls.filter(({ operation }) => byLock.get(operation.lock)?.length === 1);
    if (shared.length < 2) return [];
    try {
      const results = await this.#post(shared);
      return calls.map((call) => results[shared.indexOf(call)]);
    } catch (error) {
      if (isOutage(error)) throw error;
      return []; // a caller that is invalid or has given up must not fail the others
    }
  }

  /** Ends as soon as any caller gives up, so that no retry acquires a lock for it. */
  async #post(calls: Call[]): Promise<LockResult[]> {
    const operations = calls.map(({ operation }) => operation);
    const request: Request = {
      method: "POST",
      path: "locks/batch",
      body: { operations: operations.map(({ key, lock, action, body }) => ({ key, lock, [action]: body })) },
      lane: operations[0]?.action === "acquire" ? "acquisition" : "completion",
    };
    const scope = new Scope(Infinity, ...calls.map(({ signal }) => signal));
    try {
      return (await this.post(request, scope.signal)).results;
    } finally {
      scope.dispose();
      for (const operation of operations) operation.uncertain ||= !!request.uncertain;
    }
  }
}
