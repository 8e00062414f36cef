import { hostname } from "node:os";
import { isDeepStrictEqual } from "node:util";
import { CacheBreaker } from "./cache-breaker.js";
import { Callbacks } from "./callbacks.js";
import { CloseDeadline } from "./close-deadline.js";
import type { Config } from "./config.js";
import { CopyLease } from "./copy-lease.js";
import { ClosedError, HoldfastError, isOutage, OutcomeUnknownError } from "./errors.js";
import type { FillWaiter } from "./fill-waiter.js";
import { type OpenedSession, Session } from "./session.js";
import { SharedReads } from "./shared-reads.js";
import { type Request, Transport } from "./transport.js";
import { type Duration, known, members, segment, timeLimit } from "./values.js";
import { type Abortable, abortable, now, pause, RETRY_MILLIS, Sequencer } from "./waiting.js";

/** Long enough for a leader election, and short enough not to hold up a shutdown when the cluster is gone. */
export const FAREWELL_MILLIS = 4000;
const WATCH_MILLIS = 10_000;
/** The largest page that every list supports. */
const PAGE_MAX = 50;

/** Ends the session of a client that was garbage-collected, once its grants have been released. */
const abandonedSessions = new FinalizationRegistry<[Session, Config]>(async ([session, config]) => {
  if (!session.isAlive()) return;
  config.warn("a client was dropped without close(); create one client for the process, and share it");
  while (session.claims.size && session.isAlive()) await pause(1000, session.ended);
  await session.delete(FAREWELL_MILLIS);
});

/** The state that the handles of one client share. */
export class Context {
  readonly transport: Transport;
  readonly caches: CacheBreaker;
  readonly copyLease: CopyLease;
  readonly firstReads = new SharedReads();
  /** The callers that are polling for a missing cache entry, by its path. */
  readonly fillPollers = new Map<string, FillWaiter>();
  readonly activities = new Set<Activity>();
  readonly callbacks = new Callbacks();
  readonly sequencer = new Sequencer();
  /** Aborted once the client acquires nothing more. */
  readonly granting = new AbortController();
  readonly #deadline = new CloseDeadline();
  closing: Promise<void> | undefined;
  #session: Session | undefined;
  #opening: Promise<void> | undefined;

  constructor(readonly config: Config) {
    this.transport = new Transport(config);
    this.caches = new CacheBreaker(this.transport, config);
    this.copyLease = new CopyLease(this.transport, config, this.consumerName);
  }

  async session(signal?: AbortSignal): Promise<Session> {
    for (;;) {
      this.granting.signal.throwIfAborted();
      signal?.throwIfAborted();
      if (this.#session?.isAlive()) return this.#session;
      this.#opening ??= this.#open().finally(() => {
        this.#opening = undefined;
      });
      await abortable(this.#opening, signal);
    }
  }

  async #open(): Promise<void> {
    const sent = now();
    const body = members({ ...this.config.session, metadata: { host: hostname(), pid: String(process.pid) } });
    const opened = await this.transport.json<OpenedSession>({
      method: "POST",
      path: "sessions",
      body,
      lane: "unlimited",
    });
    this.granting.signal.throwIfAborted();
    this.#session = new Session(this.transport, opened, sent, this.config);
    abandonedSessions.unregister(this);
    abandonedSessions.register(this, [this.#session, this.config], this);
  }

  /** Returns once a subscription gets all further publications. */
  async create(path: string, settings: object): Promise<boolean> {
    const body = members(settings);
    const condition = { headers: { "If-None-Match": "*", Prefer: "declare" }, accept: ["version-differs"] };
    const deadline = now() + this.config.timeout;
    for (let created = false; ; await pause(RETRY_MILLIS)) {
      const { status, pendingShards } = await this.#sendSettings({ method: "PUT", path, body, ...condition });
      created ||= status === 201;
      if (!body.topic || !pendingShards?.length) return created;
      if (now() >= deadline) throw new OutcomeUnknownError(`${path} was defined, but its data group is unavailable`);
    }
  }

  async define(path: string, settings: object): Promise<void> {
    await this.#sendSettings({ method: "PUT", path, body: members(settings) });
  }

  async update(path: string, changes: object): Promise<void> {
    await this.#sendSettings({ method: "PATCH", path, body: members(changes, true) });
  }

  async #sendSettings(request: Request): Promise<{ status: number; pendingShards?: number[] | undefined }> {
    const { status, content } = await this.transport.send(request);
    const { warnings, pendingShards } = content.json() as { warnings?: string[]; pendingShards?: number[] };
    this.logWarnings(request.path, warnings);
    return { status, pendingShards };
  }

  /** Logs the server's warnings about a definition, such as a pattern that cannot match. */
  logWarnings(path: string, warnings: string[] = []): void {
    for (const warning of warnings) this.config.warn(`${path}: ${warning}`);
  }

  /** Returns the items of all pages, up to the `limit` if there is one. */
  async list<R, T>(path: string, { signal, ...options }: Abortable, parse: (row: R) => T): Promise<T[]> {
    const items: T[] = [];
    let query = members(options);
    const limit = Number(query.limit ?? Infinity);
    for (;;) {
      if ("limit" in query) query.limit = Math.min(PAGE_MAX, limit - items.length);
      const page = await this.transport.json<Record<string, unknown>>({ method: "GET", path, query }, signal);
      items.push(...(page[path.slice(path.lastIndexOf("/") + 1)] as R[]).map(parse));
      for (const gap of ["missingNodes", "unavailable", "unavailableGroups"]) {
        if (String(page[gap] ?? "")) this.config.warn(`the list ${path} is incomplete; ${gap}: ${page[gap]}`);
      }
      if (!page.cursor || items.length >= limit) return items;
      query = { ...query, cursor: page.cursor };
    }
  }

  get consumerName(): string {
    return `${process.pid}@${hostname()}:${this.config.session.name}`.replace(/[^ -~]/g, "_").slice(0, 128);
  }

  /** @param parse returns the position to wait after, and the state */
  async *watch<R, T>(
    first: Request,
    parse: (response: R) => Promise<[string, T]>,
    options: Abortable,
  ): AsyncGenerator<T, void> {
    const { signal } = known(options, "signal");
    let [after, state] = await parse(await this.transport.json<R>(first, signal));
    yield state;
    for (;;) {
      const previous = state;
      try {
        const query = { ...first.query, after, wait: `${WATCH_MILLIS}ms` };
        const poll: Request = { ...first, query, wait: WATCH_MILLIS, lane: "unlimited" };
        [after, state] = await parse(await this.transport.json<R>(poll, signal));
      } catch (error) {
        if (error instanceof ClosedError) return;
        if (signal?.aborted || !(isOutage(error) || (error instanceof HoldfastError && error.status === 429)))
          throw error;
        this.config.warn(`the watch of ${first.path} is waiting for the cluster`, error);
        await pause(1000, signal);
      }
      if (!isDeepStrictEqual(state, previous)) yield state;
    }
  }

  close(timeout: number | undefined): Promise<void> {
    this.#deadline.limit(timeout);
    const stops = [...this.activities].map((activity) => activity.shutDown(timeout));
    this.closing ??= Promise.all(stops).then(() => this.#disconnect());
    return this.closing;
  }

  async #disconnect(): Promise<void> {
    this.granting.abort(new ClosedError());
    const copiesReleased = this.copyLease.close();
    const session = this.#session;
    if (session) {
      const granted = () => [...session.claims.values()].filter((claim) => claim.token);
      await this.#deadline.until(() => !granted().length);
      const inUse = granted().flatMap((claim) => (claim.released ? [] : [claim.name]));
      if (inUse.length) {
        session.end("the client was closed");
        this.config.warn(`closed while holding ${inUse}, which will be released when the session expires`);
      } else {
        await session.delete(FAREWELL_MILLIS);
      }
    }
    await copiesReleased;
    this.transport.close();
  }
}

/** Background work that ends when it or its client is closed. */
export abstract class Activity implements AsyncDisposable {
  readonly #life = new AbortController();
  protected readonly stopping: AbortSignal = this.#life.signal;
  protected readonly callbacks: Callbacks;
  readonly #deadline = new CloseDeadline();
  #closing: Promise<void> | undefined;

  constructor(
    protected readonly context: Context,
    private readonly kind: string,
  ) {
    this.callbacks = new Callbacks(context.callbacks);
    if (context.closing) throw new ClosedError();
    context.activities.add(this);
  }

  /** Stops, and waits up to `timeout` (10 seconds; may be `Infinity`) for work in progress. */
  async close(timeout?: Duration): Promise<void> {
    await this.callbacks.awaitClose(this.shutDown(timeLimit("timeout", timeout)));
  }

  /** @internal */
  shutDown(timeout: number | undefined): Promise<void> {
    this.#deadline.limit(timeout);
    this.#life.abort(new ClosedError(`this ${this.kind}`));
    this.#closing ??= this.stop(this.#deadline).finally(() => this.context.activities.delete(this));
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Waits for the first request, so that the caller learns of a wrong address, key or name. */
  protected async started(first: Promise<unknown>): Promise<this> {
    try {
      await first;
      return this;
    } catch (error) {
      void this.close();
      throw error;
    }
  }

  protected abstract stop(deadline: CloseDeadline): Promise<void>;
}

/** Refers to something in the cluster by name, without creating it. */
export abstract class Handle {
  protected readonly path: string;

  constructor(
    protected readonly context: Context,
    collection: string,
    readonly name: string,
  ) {
    this.path = `${collection}/${segment(name)}`;
  }
}
