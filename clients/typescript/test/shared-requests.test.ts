// Concurrent calls against a real node. The client's `fetch` records the requests, and injects faults.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { BusyError, type ClientOptions, Holdfast, HoldfastError, OutcomeUnknownError } from "holdfast-client";
import { type DisposableNode, startDisposableNode } from "holdfast-client/testing";
import { until } from "./stub-node.js";

const LONG_MAX = 2n ** 63n - 1n;

let node: DisposableNode;
before(async () => {
  node = await startDisposableNode({ jar: process.env.HOLDFAST_JAR ?? "../../target/holdfast.jar" });
});
after(() => node.close());

/** A client with names of its own. */
class Caller implements AsyncDisposable {
  readonly prefix = randomUUID();
  /** The paths of the changes by their idempotency keys, so that retries do not count. */
  readonly #paths = new Map<string | null, string>();
  readonly client: Holdfast;
  /** Replaces the exchanges that can be shared. */
  intercept = (send: () => Promise<Response>): Promise<Response> => send();

  constructor(options: ClientOptions = {}) {
    const record: typeof fetch = (url, init) => {
      const path = new URL(String(url)).pathname;
      this.#paths.set(new Headers(init?.headers).get("Idempotency-Key"), path);
      if (!/\/(batch|increment)$/.test(path)) return fetch(url, init);
      return this.intercept(() => fetch(url, { ...init, signal: null }));
    };
    const limits = { requestTimeout: "2m", sessionTtl: "10m" } as const;
    this.client = new Holdfast({ url: node.url, key: "", fetch: record, onWarning() {}, ...limits, ...options });
  }

  names(length: number): string[] {
    return Array.from({ length }, (_, number) => `${this.prefix}-${number}`);
  }

  count(action: string): number {
    return [...this.#paths.values()].filter((path) => path.endsWith(`/${action}`)).length;
  }

  /** Lets the next exchange take effect, and loses its response. */
  loseNextResponse(then = this.intercept): void {
    this.intercept = async (send) => {
      await send();
      this.intercept = then;
      throw new TypeError("the connection was reset");
    };
  }

  async heldLocks(): Promise<number> {
    const response = await fetch(`${node.url}/api/v1/locks?prefix=${this.prefix}&limit=500`);
    return ((await response.json()) as { locks: unknown[] }).locks.length;
  }

  async awaitHeldLocks(count: number): Promise<void> {
    while ((await this.heldLocks()) !== count) await sleep(20);
  }

  async counters() {
    const cache = this.client.cache<string>(this.prefix);
    await cache.create();
    return cache;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client.close(0);
  }
}

const outcomes = async <T>(calls: Promise<T>[]) =>
  (await Promise.allSettled(calls)).map((each) => (each.status === "fulfilled" ? each.value : each.reason));

test("concurrent callers of free locks share requests, and each gets its own token", async () => {
  await using caller = new Caller();
  const names = caller.names(200);
  const holds = await Promise.all(names.map((name) => caller.client.lock(name)));
  assert.equal(await caller.heldLocks(), 200);
  for (const { name, token } of holds.slice(126, 130)) {
    const lock = (await (await fetch(`${node.url}/api/v1/locks/${name}`)).json()) as { token: string };
    assert.equal(BigInt(lock.token), token);
  }
  await Promise.all(holds.map((hold) => hold.release()));
  assert.equal(await caller.heldLocks(), 0);
  assert.deepEqual([caller.count("batch"), caller.count("acquire"), caller.count("release")], [4, 0, 0]);
});

test("concurrent callers of one lock hold it one after another", async () => {
  await using caller = new Caller();
  let inside = 0;
  const work = async () => {
    assert.equal(++inside, 1);
    await sleep(5);
    inside--;
  };
  await Promise.all(caller.names(10).map(() => caller.client.withLock(caller.prefix, {}, work)));
  assert.deepEqual([await caller.heldLocks(), caller.count("batch")], [0, 0]);
});

test("a busy lock or an invalid option fails only its caller", async () => {
  await using caller = new Caller();
  const { client, prefix } = caller;
  await client.lock(`${prefix}-busy`);
  const [busy, invalid, free] = await outcomes([
    client.lock(`${prefix}-busy`, { wait: 0 }),
    client.lock(`${prefix}-invalid`, { lease: "100000h" }),
    client.lock(`${prefix}-free`),
  ]);
  assert(busy instanceof BusyError);
  assert.match(invalid.message, /lease/);
  assert.equal(free.held, true);
});

test("a lease from a shared request expires", async () => {
  await using caller = new Caller();
  const holds = await Promise.all(caller.names(2).map((name) => caller.client.lock(name, { lease: "1s" })));
  await until(() => holds.every(({ signal }) => signal.aborted));
  assert.equal(caller.count("acquire"), 0);
});

test("after a lost response and a rate limit, each lock is acquired and released once", async () => {
  await using caller = new Caller();
  const pass = caller.intercept;
  const limited = async (send: () => Promise<Response>) => {
    caller.intercept = pass;
    const response = await send();
    const { results } = (await response.json()) as { results: object[] };
    results.fill({ status: 429, problem: { code: "rate-limit" } }, 1);
    return Response.json({ results }, { headers: { "Holdfast-Node": "n1" } });
  };
  caller.loseNextResponse(limited);
  const holds = await Promise.all(caller.names(3).map((name) => caller.client.lock(name)));
  caller.loseNextResponse(limited);
  await Promise.all(holds.map((hold) => hold.release()));
  assert.equal(await caller.heldLocks(), 0);
  assert.deepEqual([caller.count("batch"), caller.count("acquire"), caller.count("release")], [6, 0, 0]);
});

test("a caller that gives up returns its lock, and the others keep theirs", { timeout: 600_000 }, async () => {
  await using caller = new Caller();
  const controller = new AbortController();
  const pass = caller.intercept;
  caller.intercept = async (send) => {
    await send();
    caller.intercept = pass;
    controller.abort();
    throw controller.signal.reason;
  };
  const [aborted, kept] = await outcomes([
    caller.client.lock(`${caller.prefix}-aborted`, { signal: controller.signal }),
    caller.client.lock(`${caller.prefix}-kept`),
  ]);
  assert.equal(aborted.name, "AbortError");
  await caller.awaitHeldLocks(1);
  await kept.release();
  assert.equal(await caller.heldLocks(), 0);
});

test("no retry acquires a lock for a caller that has given up", async () => {
  await using caller = new Caller();
  const controller = new AbortController();
  const pass = caller.intercept;
  caller.intercept = async () => {
    caller.intercept = pass;
    controller.abort();
    const headers = { "Holdfast-Node": "n1", "Content-Type": "application/problem+json" };
    return Response.json({ code: "no-leader" }, { status: 503, headers });
  };
  const name = `${caller.prefix}-aborted`;
  const [aborted, kept] = await outcomes([
    caller.client.lock(name, { minHold: "1h", signal: controller.signal }),
    caller.client.lock(`${caller.prefix}-kept`),
  ]);
  assert.deepEqual([aborted.name, kept.held], ["AbortError", true]);
  await caller.client.lock(name, { wait: 0 });
});

test("locks with an unknown outcome are returned after the outage", { timeout: 600_000 }, async () => {
  await using caller = new Caller({ requestTimeout: "5s" });
  await caller.client.lock(randomUUID()); // opens the session, however long that takes
  const pass = caller.intercept;
  caller.loseNextResponse(() => Promise.reject(new TypeError("the connection was reset")));
  const errors = await outcomes(caller.names(3).map((name) => caller.client.lock(name, { wait: 0 })));
  assert(errors.every((error) => error instanceof OutcomeUnknownError));
  await caller.awaitHeldLocks(3);
  caller.intercept = pass;
  await caller.awaitHeldLocks(0);
});

test("concurrent increments share a request, and count once if its response is lost", async () => {
  await using caller = new Caller();
  const cache = await caller.counters();
  await cache.increment("a", 100);
  caller.loseNextResponse();
  assert.deepEqual(await Promise.all([1, 2, 3n].map((by) => cache.increment("a", by))), [101n, 103n, 106n]);
  assert.equal((await cache.get("a"))?.value, "106");
  assert.equal(caller.count("increment"), 2);
});

test("increments with other keys, signs or options are not added up", async () => {
  await using caller = new Caller();
  const cache = await caller.counters();
  await Promise.all([
    cache.increment("a", 5),
    cache.increment("a", -3),
    cache.increment("a", 1, { ttl: "1h" }),
    cache.increment("a", 1, { tags: ["t"] }),
    cache.increment("b", 7),
  ]);
  assert.equal(caller.count("increment"), 5);
  assert.deepEqual([(await cache.get("a"))?.value, (await cache.get("b"))?.value], ["4", "7"]);
});

test("only the increments that overflow or are invalid fail", async () => {
  await using caller = new Caller();
  const cache = await caller.counters();
  await cache.increment("full", LONG_MAX - 2n);
  const results = await outcomes([
    ...[1, 1, 1].map((by) => cache.increment("full", by)),
    ...[2, 1.5, LONG_MAX + 1n].map((by) => cache.increment("new", by)),
  ]);
  const values = results.filter((result) => !(result instanceof HoldfastError));
  assert.deepEqual(new Set(values), new Set([2n, LONG_MAX - 1n, LONG_MAX]));
  assert.equal(values.length, 3);
});

test("the fake timers of node:test stop no call, even in the CommonJS build", { timeout: 600_000 }, async (t) => {
  const { Holdfast: Required } = createRequire(import.meta.url)("holdfast-client");
  await using client: Holdfast = new Required({ url: node.url, key: "", requestTimeout: "2m" });
  const cache = client.cache(randomUUID());
  await cache.create();
  t.mock.timers.enable();
  assert.equal(await client.withLock(cache.name, {}, () => cache.increment("a")), 1n);
  t.mock.timers.reset();
});
