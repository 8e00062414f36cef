import type { Content } from "./content.js";
import { BATCH_MAX, type Handler } from "./delivery.js";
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
import {
  type MessageStatus,
  messageStatus,
  type QueueConsumer,
  queueConsumer,
  type ScheduleStatus,
  scheduleStatus,
} from "./summaries.js";
import type { Request } from "./transport.js";
import { type Duration, known, members, type Patch, requireOptions, segment, textOf } from "./values.js";
import { type Abortable, pause, RETRY_MILLIS } from "./waiting.js";
import { Worker, type WorkerOptions } from "./worker.js";

const BATCH_BYTES = 512 * 1024;
/** How long a node purges before it responds. */
const PURGE_MILLIS = 5000;
const SCHEDULE_SETTINGS = ["cron", "every", "zone", "overlap", "catchUp", "paused"] as const;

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
  groupMessagesMax?: number;
  rate?: Rate;
  groupRate?: Rate;
  topic?: string;
  match?: readonly string[];
  whenFull?: "reject" | "skip";
}

/** The times of a schedule, which has either `cron` or `every`, and the options of its message. */
export interface ScheduleOptions extends Omit<MessageOptions, "deduplicationId" | "deliverAt">, Abortable {
  cron?: string;
  every?: Duration;
  /** An IANA name. The default is UTC. */
  zone?: string;
  overlap?: "skip" | "allow";
  catchUp?: Duration;
  /** By default, a new schedule runs, and an existing one keeps its state. */
  paused?: boolean;
}

/** A direction that is false is resumed; both are true by default. */
export interface PauseOptions extends Abortable {
  send?: boolean;
  receive?: boolean;
  duration?: Duration;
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
  /** The longest wait in milliseconds of a message whose group is held back. */
  readonly oldestBlocked: number;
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
  /** 1 to 100 dead letters, instead of the other options. */
  ids?: readonly string[];
}

type StatsResponse = Omit<QueueStats, "oldestReady" | "oldestBlocked" | "unavailableShards"> & {
  oldestReadyMillis: number;
  oldestBlockedMillis: number;
  unavailable: number[];
};

export class Queue<T = unknown> extends Destination {
  /**
   * Creates the queue unless it exists, and returns whether it did. With `topic`, it is a subscription. An existing
   * queue gets the missing patterns, and is refused if it could lose or reorder messages that this one would not.
   */
  create(settings: QueueSettings = {}): Promise<boolean> {
    return this.context.create(this.path, settings);
  }

  /** Creates the queue or replaces all its settings. */
  define(settings: QueueSettings): Promise<void> {
    return this.context.define(this.path, settings);
  }

  /** Changes the given settings, and keeps the others. `null` restores a default. */
  update(changes: Patch<QueueSettings>): Promise<void> {
    return this.context.update(this.path, changes);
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
    const { ready, inFlight, delayed, dead, bytes, runnable, oldestBlockedMillis: oldestBlocked } = stats;
    const { oldestReadyMillis: oldestReady, unavailable: unavailableShards } = stats;
    return { ready, inFlight, delayed, dead, bytes, runnable, oldestReady, oldestBlocked, unavailableShards };
  }

  /** Returns the state of a message without receiving it, or `undefined` if the queue has no such message. */
  async peek(id: string, options: Abortable = {}): Promise<MessageStatus | undefined> {
    const { signal } = known(options, "signal");
    const path = `${this.path}/messages/${segment(id)}`;
    const request: Request = { method: "GET", path, accept: ["message-unknown"] };
    const row = await this.context.transport.json<MessageStatus | { code: string }>(request, signal);
    return "code" in row ? undefined : messageStatus(row);
  }

  /** Deletes a message, and returns whether it existed. Fails with `message-in-flight` while it is being handled. */
  async cancel(id: string, options: Abortable = {}): Promise<boolean> {
    return this.#delete(`${this.path}/messages/${segment(id)}`, "message-unknown", options);
  }

  /** Deletes messages, and returns their number. */
  purge(options: PurgeOptions = {}): Promise<number> {
    return this.#purge(options);
  }

  /** Like `purge`, for the messages of one group. */
  async purgeGroup(group: string, options: PurgeOptions = {}): Promise<number> {
    return this.#purge(options, textOf("group", group));
  }

  async #purge(options: PurgeOptions, group?: string): Promise<number> {
    const { signal, ...filter } = known(options, "states", "olderThan", "signal");
    checkFilters("purge", filter);
    let total = 0;
    for (let upTo: string[] | undefined; ;) {
      const request: Request = {
        method: "POST",
        path: `${this.path}/purge`,
        body: members({ ...filter, group, upTo }),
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
    const { signal, ...filter } = known(options, "group", "reason", "perSecond", "ids", "signal");
    checkFilters("redrive", filter);
    const { transport } = this.context;
    const path = `${this.path}/redrive`;
    const started = await this.#change<{ task: string; redriven: number }>("POST", path, { signal }, members(filter));
    if (filter.ids) return started.redriven;
    for (;;) {
      const request: Request = { method: "GET", path, query: { task: started.task } };
      const { state, redriven } = await transport.json<{ state: string; redriven: number }>(request, signal);
      if (state !== "RUNNING") return redriven;
      await pause(RETRY_MILLIS, signal);
    }
  }

  /** Ends the delay or backoff of a message. */
  async deliverNow(id: string, options: Abortable = {}): Promise<void> {
    await this.#change("PATCH", `${this.path}/messages/${segment(id)}`, options, { delay: "0s" });
  }

  /** Pauses sending to one message group and receiving from it. In a subscription, the default is receiving only. */
  async pauseGroup(group: string, options: PauseOptions = {}): Promise<void> {
    const { send, receive, duration, ...rest } = requireOptions(options);
    const directions = (send ?? receive) === undefined ? {} : { send: send ?? true, receive: receive ?? true };
    const body = members({ group: textOf("group", group), ...directions, for: duration });
    await this.#change("POST", `${this.path}/pause`, rest, body);
  }

  async resumeGroup(group: string, options: Abortable = {}): Promise<void> {
    await this.#change("POST", `${this.path}/resume`, options, { group: textOf("group", group) });
  }

  /** Returns the consumers on all nodes. If a node or shard is missing from the result, logs a warning. */
  async consumers(options: Abortable = {}): Promise<QueueConsumer[]> {
    return this.context.list(`${this.path}/consumers`, known(options, "signal"), queueConsumer);
  }

  /** Creates or replaces a schedule, which sends the body once per occurrence. A repetition changes nothing. */
  async schedule(name: string, body: T | Content, options: ScheduleOptions): Promise<ScheduleStatus> {
    requireOptions(options, 'options after the body, such as { cron: "@daily" }');
    known(options, ...SCHEDULE_SETTINGS, "group", "priority", "delay", "ttl", "attributes", "signal");
    const { cron, every, zone, overlap, catchUp, paused, signal, ...rest } = options;
    const message = batchItem(this.context.config.codec.encode(body), messageFields(rest));
    const settings = members({ cron, every, zone, overlap, catchUp, paused, message });
    return scheduleStatus(await this.#change("PUT", this.#schedulePath(name), { signal }, settings));
  }

  async schedules(options: Abortable = {}): Promise<ScheduleStatus[]> {
    return this.context.list(`${this.path}/schedules`, known(options, "signal"), scheduleStatus);
  }

  async pauseSchedule(name: string, options: Abortable = {}): Promise<void> {
    await this.#change("POST", `${this.#schedulePath(name)}/pause`, options);
  }

  /** Resumes a schedule. The occurrences during its pause are not sent. */
  async resumeSchedule(name: string, options: Abortable = {}): Promise<void> {
    await this.#change("POST", `${this.#schedulePath(name)}/resume`, options);
  }

  /** Sends the message of a schedule now, and returns its id. Can fail with `schedule-overlap`. */
  async runSchedule(name: string, options: Abortable = {}): Promise<string> {
    return (await this.#change<{ id: string }>("POST", `${this.#schedulePath(name)}/run`, options)).id;
  }

  /** Deletes a schedule, and returns whether it existed. The messages that it has sent remain. */
  async unschedule(name: string, options: Abortable = {}): Promise<boolean> {
    return this.#delete(this.#schedulePath(name), "schedule-unknown", options);
  }

  #schedulePath(name: string): string {
    return `${this.path}/schedules/${segment(name)}`;
  }

  #change<R>(method: Request["method"], path: string, options: Abortable, body?: object): Promise<R> {
    return this.context.transport.json({ method, path, body }, known(options, "signal").signal);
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

/** Prevents a filter that has lost its value from selecting every message. */
function checkFilters(operation: string, options: object): void {
  for (const [name, value] of Object.entries(options)) {
    if (name !== "perSecond" && (value === undefined || value === null || (name === "reason" && value === ""))) {
      throw new TypeError(`${name} must not be ${JSON.stringify(value)}; omit it to ${operation} without this filter`);
    }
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
