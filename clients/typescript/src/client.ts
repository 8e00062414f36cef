import { acquire, type WaitOptions } from "./acquisition.js";
import { Cache } from "./cache.js";
import { requireFunction } from "./callbacks.js";
import { LOCK } from "./claim.js";
import { type ClientOptions, configure } from "./config.js";
import { Context } from "./context.js";
import { Election, Group, Semaphore } from "./coordination.js";
import { Hold, holding } from "./grants.js";
import { Queue } from "./queue.js";
import { type QueueSummary, queueSummary, type TopicSummary, topicSummary } from "./summaries.js";
import { Topic } from "./topic.js";
import { type Duration, known, timeLimit } from "./values.js";
import type { Abortable } from "./waiting.js";

export interface LockOptions extends WaitOptions {
  /** Excludes only exclusive holders. */
  shared?: boolean;
  /** After this time, the lock is lost even if the process is alive. */
  lease?: Duration;
  /** For this time, the lock stays unavailable to others even if it is released. */
  minHold?: Duration;
}

export interface TopicQuery extends Abortable {
  prefix?: string;
}

export interface QueueQuery extends TopicQuery {
  topic?: string;
  /** Words that must occur in the name or the topic. */
  search?: string;
  /** A key such as `ready` or `dead`. A leading minus reverses the order. */
  sort?: string;
  limit?: number;
}

/** A client of a cluster. It connects on first use; its session and workers keep the process alive until `close`. */
export class Holdfast implements AsyncDisposable {
  readonly #context: Context;

  constructor(options: ClientOptions = {}) {
    this.#context = new Context(configure(options));
  }

  /** Acquires a lock. Locks are not reentrant. */
  async lock(name: string, options: LockOptions = {}): Promise<Hold> {
    const { shared, wait, signal, lease, minHold } = known(options, "wait", "shared", "lease", "minHold", "signal");
    const claim = await acquire(this.#context, LOCK, name, { wait, signal, lease, minHold, mode: shared ? "S" : "X" });
    return new Hold(claim, this.#context.config.timeout);
  }

  /** Holds a lock until `work` has ended. Throws `GrantLostError` if the lock was lost meanwhile. */
  async withLock<T>(name: string, options: LockOptions, work: (hold: Hold) => T): Promise<Awaited<T>> {
    requireFunction("the third argument", work);
    const { callbacks } = this.#context;
    return holding(await this.lock(name, options), (hold) => callbacks.run("the work under a lock", () => work(hold)));
  }

  semaphore(name: string): Semaphore {
    return new Semaphore(this.#context, "semaphores", name);
  }

  election(name: string): Election {
    return new Election(this.#context, "elections", name);
  }

  group(name: string): Group {
    return new Group(this.#context, "groups", name);
  }

  queue<T = unknown>(name: string): Queue<T> {
    return new Queue(this.#context, "queues", name);
  }

  topic<T = unknown>(name: string): Topic<T> {
    return new Topic(this.#context, "topics", name);
  }

  cache<T = unknown>(name: string): Cache<T> {
    return new Cache(this.#context, "caches", name);
  }

  /** Lists queues. The server searches and sorts them. */
  async queues(query: QueueQuery = {}): Promise<QueueSummary[]> {
    const options = { ...known(query, "prefix", "topic", "search", "sort", "limit", "signal"), stats: true };
    return this.#context.list("queues", options, queueSummary);
  }

  /** Lists the topics that have subscriptions. */
  async topics(query: TopicQuery = {}): Promise<TopicSummary[]> {
    return this.#context.list("topics", known(query, "prefix", "signal"), topicSummary);
  }

  /**
   * Waits up to `timeout` (10 seconds; may be `Infinity`) for handlers and holders, and ends the session. If holders
   * remain, it expires.
   */
  async close(timeout?: Duration): Promise<void> {
    await this.#context.callbacks.awaitClose(this.#context.close(timeLimit("timeout", timeout)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
