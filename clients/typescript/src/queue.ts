import type { Content } from "./content.js";
import type { Handler } from "./delivery.js";
import {
  batchItem,
  Destination,
  type MessageOptions,
  messageFields,
  type SendOptions,
  sendHeaders,
} from "./destination.js";
import { BatchError, HoldfastError } from "./errors.js";
import type { Guarded } from "./grants.js";
import type { Request } from "./transport.js";
import { type Duration, known, members, requireOptions, segment } from "./values.js";
import { type Abortable, pause, RETRY_MILLIS } from "./waiting.js";
import { BATCH_MAX, Worker, type WorkerOptions } from "./worker.js";

const BATCH_BYTES = 512 * 1024;
/** How long a node purges before it responds. */
const PURGE_MILLIS = 5000;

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

/** A message of a batch. */
export interface Outgoing<T = unknown> extends MessageOptions {
  body: T | Content;
}

export interface QueueStats {
  readonly ready: number;
  readonly inFlight: number;
  readonly delayed: number;
  readonly dead: number;
  readonly bytes: number;
  /** How many messages workers could process at once. It is unknown while a shard is unavailable. */
  readonly runnable: number | undefined;
  /** The age of the oldest ready message in milliseconds. */
  readonly oldestReady: number;
  /** The shards that are missing from these numbers. */
  readonly unavailableShards: readonly number[];
}

export interface PurgeOptions extends Abortable {
  /** The default is all states except `in-flight`. */
  states?: readonly ("ready" | "delayed" | "dead" | "in-flight")[];
  olderThan?: Duration;
}

export interface RedriveOptions extends Abortable {
  group?: string;
  /** A prefix of the dead letter's reason or last failure. */
  reason?: string;
  perSecond?: number;
}

type StatsResponse = Omit<QueueStats, "oldestReady" | "unavailableShards"> & {
  oldestReadyMillis?: number;
  unavailable?: number[];
};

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
  async sendAll(messages: Iterable<Outgoing<T>>, options: Guarded & Abortable = {}): Promise<string[]> {
    const { guard, signal } = known(options, "guard", "signal");
    if (typeof messages?.[Symbol.iterator] !== "function")
      throw new TypeError("expected messages, such as [{ body: 1 }]");
    const headers = sendHeaders(guard);
    const items = Array.from(messages, (message) => {
      const { body, ...rest } = requireOptions(message, "a message, such as { body: 1 }");
      return batchItem(this.context.config.codec.encode(body), messageFields(rest));
    });
    const results: (string | HoldfastError)[] = [];
    for (const batch of batches(items)) {
      const outcomes = await this.postBatch<{ id: string }>(batch, { headers }, signal);
      results.push(...outcomes.map((outcome) => (outcome instanceof HoldfastError ? outcome : outcome.id)));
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

  /** Returns the totals of all shards. */
  async stats(options: Abortable = {}): Promise<QueueStats> {
    const { signal } = known(options, "signal");
    const stats = await this.context.transport.json<StatsResponse>(
      { method: "GET", path: `${this.path}/stats` },
      signal,
    );
    const { ready, inFlight, delayed, dead, bytes, runnable } = stats;
    const { oldestReadyMillis: oldestReady = 0, unavailable: unavailableShards = [] } = stats;
    return { ready, inFlight, delayed, dead, bytes, runnable, oldestReady, unavailableShards };
  }

  /** Deletes a message, and returns whether it existed. Fails with `message-in-flight` while it is being handled. */
  async cancel(id: string, options: Abortable = {}): Promise<boolean> {
    return this.#delete(`${this.path}/messages/${segment(id)}`, "message-unknown", options);
  }

  /** Deletes messages, and returns their number. */
  async purge(options: PurgeOptions = {}): Promise<number> {
    const { signal, ...filter } = known(options, "states", "olderThan", "signal");
    let total = 0;
    for (let upTo: string[] | undefined; ; ) {
      const request: Request = {
        method: "POST",
        path: `${this.path}/purge`,
        body: members({ ...filter, upTo }),
        wait: PURGE_MILLIS,
      };
      const step = await this.context.transport.json<{ purged: number; more: boolean; upTo?: string[] }>(
        request,
        signal,
      );
      total += step.purged;
      if (!step.more) return total;
      upTo = step.upTo;
    }
  }

  /** Makes dead letters ready again, and returns their number. If the call is abandoned, the redrive continues. */
  async redrive(options: RedriveOptions = {}): Promise<number> {
    const { signal, ...filter } = known(options, "group", "reason", "perSecond", "signal");
    const { transport } = this.context;
    const path = `${this.path}/redrive`;
    const { task } = await transport.json<{ task: string }>({ method: "POST", path, body: members(filter) }, signal);
    for (;;) {
      const request: Request = { method: "GET", path, query: { task } };
      const { state, redriven } = await transport.json<{ state: string; redriven: number }>(request, signal);
      if (state !== "RUNNING") return redriven;
      await pause(RETRY_MILLIS, signal);
    }
  }

  /** Deletes the queue with all its messages, and returns whether it existed. */
  delete(options: Abortable = {}): Promise<boolean> {
    return this.#delete(this.path, "queue-unknown", options);
  }

  async #delete(path: string, missing: string, options: Abortable): Promise<boolean> {
    const { signal } = known(options, "signal");
    return !(await this.context.transport.send({ method: "DELETE", path, accept: [missing] }, signal)).code;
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
