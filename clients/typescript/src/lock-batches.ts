import { randomUUID } from "node:crypto";
import { isOutage } from "./errors.js";
import { Gatherer } from "./gatherer.js";
import type { Request } from "./transport.js";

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

/** Lets concurrent operations on locks share a request. */
export class LockBatches {
  readonly #gatherer = new Gatherer(OPERATIONS_MAX, (operations: LockOperation[]) => this.#sendAll(operations));

  constructor(private readonly post: (request: Request) => Promise<{ results: LockResult[] }>) {}

  /**
   * Returns neither a hold nor a release if the operation has had no effect, because it had no company or was refused.
   * The caller then sends an ordinary request, which can wait and which reports the cause.
   */
  async send(operation: LockOperation): Promise<LockResult> {
    let result = await this.#gatherer.add(operation.action, operation);
    // This refusal says nothing about an earlier attempt. Alone, the operation is retried until it is admitted.
    if (result?.problem?.code === "rate-limit") [result] = await this.#sendAll([operation]);
    return result ?? {};
  }

  async #sendAll(operations: LockOperation[]): Promise<LockResult[]> {
    const isRepetition = operations.some(({ uncertain }) => uncertain);
    if (operations.length === 1 && !isRepetition) return [];
    const request: Request = {
      method: "POST",
      path: "locks/batch",
      body: { operations: operations.map(({ key, lock, action, body }) => ({ key, lock, [action]: body })) },
      lane: operations[0]?.action === "acquire" ? "acquisition" : "completion",
    };
    try {
      return (await this.post(request)).results;
    } catch (error) {
      if (isRepetition || request.uncertain || isOutage(error)) throw error;
      return []; // one invalid operation must not fail the others
    } finally {
      for (const operation of operations) operation.uncertain ||= !!request.uncertain;
    }
  }
}
