import { Handle } from "./context.js";
import type { Handler } from "./delivery.js";
import { BatchError, fromProblem, HoldfastError, OutcomeUnknownError, UnavailableError } from "./errors.js";
import { fence, type Guarded } from "./grants.js";
import { type Request, type Route, TRANSIENT } from "./transport.js";
import { type Content, type Duration, encode, members, rejectUnknown } from "./values.js";
import { type Abortable, now, pause } from "./waiting.js";
import { BATCH_MAX, Worker, type WorkerOptions } from "./worker.js";

const BATCH_BYTES = 512 * 1024;

export interface Rate {
  count: number;
  per?: Duration;
  burst?: number;
}

export interface QueueSettings {
  shards?: number | "auto";
  visibility?: Duration;
  failuresMax?: number;
  attemptsMax?: number;
  backoff?: Duration;
  backoffMax?: Duration;
  onFailure?: "block" | "skip" | "bury-group";
  ttl?: Duration;
  onExpiry?: "drop" | "bury";
  keepDead?: Duration;
  deduplication?: Duration;
  deduplicationMode?: "window" | "pending";
  messagesMax?: number;
  bytesMax?: number;
  inFlightMax?: number;
  groupConcurrency?: number;
  rate?: Rate;
  groupRate?: Rate;
  topic?: string;
  match?: readonly string[];
  whenFull?: "reject" | "skip";
}

export interface MessageOptions {
  group?: string;
  deduplicationId?: string;
  priority?: number;
  delay?: Duration;
  ttl?: Duration;
  attributes?: Readonly<Record<string, string>>;
}

export interface SendOptions extends MessageOptions, Guarded, Abortable {}

/** A message of a batch. */
export interface Outgoing<T = unknown> extends MessageOptions {
  body: T | Content;
}

type Result = string | HoldfastError;

/** A queue or a topic. */
export abstract class Destination extends Handle {
  protected readonly route: Route = {};

  protected post<R>(body: unknown, { guard, signal, attributes = {}, ...options }: SendOptions): Promise<R> {
    const query = members(options);
    for (const [name, value] of Object.entries(attributes)) query[`attribute.${name}`] = value;
    const request: Request = { method: "POST", path: `${this.path}/messages`, query, headers: fence(guard) };
    return this.context.transport.json({ ...request, body: encode(body), route: this.route }, signal);
  }
}

export class Queue<T = unknown> extends Destination {
  /** Creates the queue unless it exists, and returns whether it did. With `topic`, it is a subscription. */
  create(settings: QueueSettings = {}): Promise<boolean> {
    return this.context.create(this.path, settings);
  }

  /** Creates the queue or replaces all its settings. */
  define(settings: QueueSettings): Promise<void> {
    return this.context.define(this.path, settings);
  }

  /** Sends bytes, a string, a `Content` or anything else as JSON, and returns the message's id. */
  async send(body: T | Content, options: SendOptions = {}): Promise<string> {
    return (await this.post<{ id: string }>(body, options)).id;
  }

  /** Sends any number of messages in batches. Throws `BatchError` after the first batch with a failure. */
  async sendAll(
    messages: Iterable<Outgoing<T>>,
    { guard, signal, ...rest }: Guarded & Abortable = {},
  ): Promise<string[]> {
    rejectUnknown(rest);
    const items = Array.from(messages, ({ body, ...options }) => {
      const { data, contentType } = encode(body);
      return members({ ...options, base64: Buffer.from(data).toString("base64"), contentType });
    });
    const path = `${this.path}/messages/batch`;
    const results: Result[] = [];
    for (const batch of batches(items)) {
      const request: Request = {
        method: "POST",
        path,
        body: { messages: batch },
        headers: fence(guard),
        route: this.route,
      };
      const outcomes = await this.#sendBatch(request, batch.length, signal);
      results.push(...outcomes);
      const cause = outcomes.find((outcome) => outcome instanceof HoldfastError);
      if (cause) {
        const skipped = new HoldfastError("not sent, because an earlier message failed", "not-sent");
        throw new BatchError(
          cause,
          items.map((_, index) => results[index] ?? skipped),
        );
      }
    }
    return results.map(String);
  }

  /** Starts a worker, and resolves after its first receive. */
  consume(handler: Handler<T>, options: WorkerOptions = {}): Promise<Worker> {
    return Worker.start(this.context, { path: this.path }, handler, options);
  }

  async #sendBatch(request: Request, length: number, signal?: AbortSignal): Promise<Result[]> {
    const { config, transport } = this.context;
    const deadline = now() + config.timeout;
    const definite = new Map<number, Result>();
    let failure: HoldfastError = new UnavailableError("the message's shard is unavailable");
    try {
      while (definite.size < length && now() < deadline) {
        const { messages } = await transport.json<{ messages: { status: number; id: string }[] }>(request, signal);
        for (const [index, row] of messages.entries()) {
          if (TRANSIENT.includes(row.status)) request.uncertain ||= row.status !== 503;
          else definite.set(index, row.status < 300 ? row.id : fromProblem(row));
        }
        if (definite.size < length) await pause(100 + 200 * Math.random(), signal);
      }
    } catch (error) {
      if (signal?.aborted || !(error instanceof HoldfastError)) throw error;
      failure = error;
    }
    if (request.uncertain && !(failure instanceof OutcomeUnknownError))
      failure = new OutcomeUnknownError(failure.message);
    return Array.from({ length }, (_, index) => definite.get(index) ?? failure);
  }
}

function* batches(items: object[]): Generator<object[]> {
  let batch: object[] = [];
  let total = 0;
  for (const item of items) {
    const size = Buffer.byteLength(JSON.stringify(item));
    if (batch.length && (batch.length === BATCH_MAX || total + size > BATCH_BYTES)) {
      yield batch;
      [batch, total] = [[], 0];
    }
    batch.push(item);
    total += size;
  }
  if (batch.length) yield batch;
}
