import { hasCode } from "./errors.js";
import { Gatherer } from "./gatherer.js";
import type { Reply, Request } from "./transport.js";

interface Increment {
  request: Request;
  by: bigint;
}

/** Sends concurrent increments of one counter as their sum. Each caller gets the value after its own increment. */
export class Increments {
  readonly #gatherer = new Gatherer(Infinity, (increments: Increment[]) => this.#sendSum(increments));

  constructor(
    private readonly isEnabled: boolean,
    private readonly post: (request: Request, signal?: AbortSignal) => Promise<Reply>,
  ) {}

  /** @param request the request without its body */
  async add(request: Request, by: number | bigint, signal: AbortSignal | undefined): Promise<bigint> {
    // A shared request cannot be aborted for one caller, and a node explains what is wrong with any other amount.
    const isExact = typeof by === "bigint" || Number.isSafeInteger(by);
    if (!this.isEnabled || signal || !isExact) return this.#send(request, by, signal);
    // With one sign, no caller's value overflows unless the last one does.
    const group = JSON.stringify([request, by < 0]);
    return (await this.#gatherer.add(group, { request, by: BigInt(by) })) ?? this.#send(request, by);
  }

  async #sendSum(increments: Increment[]): Promise<bigint[]> {
    const { request } = increments[0] as Increment;
    const sum = increments.reduce((total, { by }) => total + by, 0n);
    if (sum !== BigInt.asIntN(64, sum)) return [];
    try {
      let value = (await this.#send(request, sum)) - sum;
      return increments.map(({ by }) => {
        value += by;
        return value;
      });
    } catch (error) {
      if (hasCode(error, "number-overflow")) return []; // some of them may still fit
      throw error;
    }
  }

  async #send(request: Request, by: number | bigint, signal?: AbortSignal): Promise<bigint> {
    const { content } = await this.post({ ...request, body: { by: String(by) } }, signal);
    return BigInt((content.json() as { value: string }).value);
  }
}
