// What the scenarios of the conformance suite do not cover: clocks, the event loop, memory and the exit.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { performance } from "node:perf_hooks";
import { type TestContext, test } from "node:test";
import { type Cache, type ClientOptions, ClosedError, Holdfast } from "holdfast-client";
import { never, Reply, type Seen, StubNode, until } from "./stub-node.js";

const HOUR = 3_600_000;
const problem = (status: number, code: string, headers = {}) => new Reply(JSON.stringify({ code }), headers, status);

/** A node whose entries all have the same value. It holds each poll until the test responds to it. */
class CopyingNode implements AsyncDisposable {
  value = "old";
  version = 1;
  leaseMillis = HOUR;
  copyMillis = HOUR;
  readonly cache: Cache;
  readonly #polls: ((response: unknown) => void)[] = [];
  #leases = 0;
  #sequence = 0;

  constructor(readonly stub: StubNode) {
    stub.respond = (request) => this.respond(request);
    this.cache = stub.client.cache("c").withLocalCopies();
  }

  static async start(options?: ClientOptions): Promise<CopyingNode> {
    return new CopyingNode(await StubNode.start(options));
  }

  respond({ line, body }: Seen): unknown {
    const { leaseMillis, copyMillis, version } = this;
    if (line.endsWith("/leases")) return { lease: `l${++this.#leases}`, leaseMillis };
    if (line.endsWith("/poll")) return new Promise((resolve) => this.#polls.push(resolve));
    if (line.startsWith("GET")) return new Reply(this.value, { "Content-Type": "text/plain", ETag: `"${version}"` });
    if (!line.endsWith("batch-get")) return undefined;
    const item = { status: 200, version, value: btoa(this.value), contentType: "text/plain", copyMillis };
    return { items: JSON.parse(body).keys.map((key: string) => ({ key, ...item })) };
  }

  get reads(): number {
    return this.stub.seen(/entries/).length;
  }

  async openLease(): Promise<void> {
    await until(() => {
      void this.cache.getMany([]);
      return this.#polls.length;
    });
  }

  /** Returns whether a read needed no request. */
  async hits(key: string): Promise<boolean> {
    const before = this.reads;
    assert.equal((await this.cache.get(key))?.value, this.value);
    return this.reads === before;
  }

  async answerPoll(response: unknown): Promise<void> {
    const before = this.stub.seen(/leases/).length;
    this.#polls.shift()?.(response);
    await until(() => this.stub.seen(/leases/).length > before);
  }

  /** Returns when the client has confirmed the change. */
  change(value: string, key?: string, cache = "c"): Promise<void> {
    this.value = value;
    this.version++;
    const invalidations = [{ sequence: ++this.#sequence, cache, key }];
    return this.answerPoll({ leaseMillis: this.leaseMillis, invalidations });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stub[Symbol.asyncDispose]();
  }
}

async function withCopyOf(key: string, options?: ClientOptions): Promise<CopyingNode> {
  const node = await CopyingNode.start(options);
  await node.openLease();
  assert.deepEqual([await node.hits(key), await node.hits(key)], [false, true]);
  return node;
}

/** Moves one clock ahead. No timer fires, as in a process that has not run meanwhile. */
function advance(t: TestContext, clock: { now(): number }, millis: number): void {
  const original = clock.now.bind(clock);
  t.mock.method(clock, "now", () => original() + millis);
}

test("get, getMany and getOrLoad share copies, and no caller can change them", async () => {
  await using node = await withCopyOf("k");
  (await node.cache.get("k"))?.data.fill(0);
  (await node.cache.getMany(["k", "other"])).get("other")?.data.fill(0);
  assert.equal(await node.cache.getOrLoad("k", () => "loaded"), "old");
  assert.equal((await node.stub.client.cache("c").withLocalCopies().get("other"))?.value, "old");
  assert.equal(node.reads, 2);
});

test("a handle without copies, an aborted call and a closed client do not use them", async () => {
  await using node = await withCopyOf("k");
  await node.stub.client.cache("c").get("k");
  assert.equal(node.reads, 2);
  await assert.rejects(node.cache.get("k", { signal: AbortSignal.abort() }), { name: "AbortError" });
  await node.stub.client.close();
  assert.equal(node.stub.seen(/^DELETE .*\/leases\/l1$/).length, 1);
  await assert.rejects(node.cache.get("k"), ClosedError);
});

test("an invalidation names its cache in Unicode NFC, and may apply to all its keys", async () => {
  await using node = await withCopyOf("k");
  const decomposed = node.stub.client.cache("cafe\u0301").withLocalCopies();
  await decomposed.get("k");
  await node.change("new", undefined, "caf\u00e9");
  assert.equal((await decomposed.get("k"))?.value, "new");
  assert.equal((await node.cache.get("k"))?.value, "old");
  assert.equal(node.stub.seen(/poll/).at(-1)?.body, '{"confirmed":1}');
});

const PAUSES = { "the machine was suspended": Date, "a pause in which the wall clock was set back": performance };
for (const [pause, clock] of Object.entries(PAUSES)) {
  test(`no copy is read beyond its lease after ${pause}`, async (t) => {
    await using node = await CopyingNode.start();
    node.copyMillis = 2 * HOUR;
    await node.openLease();
    assert.deepEqual([await node.hits("k"), await node.hits("k")], [false, true]);
    node.value = "new";
    advance(t, clock, HOUR);
    assert.equal(await node.hits("k"), false);
  });
}

test("no copy is read beyond its lease after the event loop was blocked", async () => {
  await using node = await withCopyOf("k");
  await node.answerPoll({ leaseMillis: 200, invalidations: [] });
  node.value = "new";
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250);
  assert.equal(await node.hits("k"), false);
});

test("a lease is counted from when its poll was sent", async (t) => {
  await using node = await withCopyOf("k");
  advance(t, Date, HOUR / 2);
  await node.answerPoll({ leaseMillis: HOUR / 2, invalidations: [] });
  assert.equal(await node.hits("k"), false);
});

test("a copy is counted from when its read was sent", async (t) => {
  await using node = await withCopyOf("k");
  node.copyMillis = HOUR / 2;
  node.stub.respond = (request) => {
    if (node.reads === 2 && request.line.includes("entries")) advance(t, Date, HOUR / 2);
    return node.respond(request);
  };
  assert.deepEqual([await node.hits("late"), await node.hits("late"), await node.hits("k")], [false, false, true]);
});

test("a loop of hits lets the client receive an invalidation", async () => {
  await using node = await withCopyOf("k");
  const changed = node.change("new", "k");
  const deadline = performance.now() + 60_000;
  while ((await node.cache.get("k"))?.value === "old") assert(performance.now() < deadline);
  await changed;
});

test("overlapping reads of a key request one copy, which is kept", async () => {
  await using node = await withCopyOf("k");
  await Promise.all(Array.from({ length: 5 }, () => node.cache.get("busy")));
  assert.equal(node.stub.seen(/batch-get/).length, 2);
  assert(await node.hits("busy"));
});

test("a result is not kept under the next lease", async () => {
  await using node = await withCopyOf("k");
  const late = Promise.withResolvers<void>();
  node.stub.respond = async (request) => {
    const response = node.respond(request);
    if (request.line.includes("entries")) await late.promise;
    return response;
  };
  const reading = node.cache.get("late");
  await until(() => node.reads === 2);
  await node.answerPoll(problem(410, "cache-lease-gone"));
  await node.openLease();
  late.resolve();
  assert.equal((await reading)?.value, "old");
  assert.deepEqual([await node.hits("late"), await node.hits("k"), await node.hits("k")], [false, false, true]);
  assert.deepEqual(node.stub.warnings, []);
});

test("copies stay within localCopyBytes, and those that are read remain", async () => {
  await using node = await CopyingNode.start({ localCopyBytes: 35_000 });
  node.value = "x".repeat(10_000);
  await node.openLease();
  for (const key of "abacad") await node.cache.get(key);
  const hits = [await node.hits("a"), await node.hits("c"), await node.hits("d"), await node.hits("b")];
  assert.deepEqual(hits, [true, true, true, false]);
  node.value = "x".repeat(35_000);
  assert.deepEqual([await node.hits("large"), await node.hits("large")], [false, false]);
  assert.throws(() => new Holdfast({ url: node.stub.url, localCopyBytes: 0 }), /localCopyBytes must be a positive/);
});

test("an entry gets no copies while it changes after each read", async () => {
  await using node = await withCopyOf("k");
  for (let write = 0; write < 30; write++) {
    await node.change(`${write}`, "k");
    assert.equal(await node.hits("k"), false);
  }
  assert(node.stub.seen(/batch-get/).length <= 10);
  for (let read = 0; read < 10; read++) await node.hits("k");
  assert(await node.hits("k"));
});

test("a cache without clientCopies is read from the cluster, with one warning", async () => {
  await using node = await CopyingNode.start();
  const refusal = problem(409, "client-copies-disabled");
  node.stub.respond = (request) => (request.body.includes('"lease"') ? refusal : node.respond(request));
  await node.openLease();
  for (const key of "abc") assert.equal(await node.hits(key), false);
  assert.deepEqual(node.stub.warnings, ["the cache c is read without local copies"]);
});

test("a refused client drops its copies, and requests no lease before Retry-After", async (t) => {
  await using node = await withCopyOf("k");
  await node.answerPoll(problem(429, "cache-lease-refused", { "Retry-After": "3600" }));
  advance(t, performance, HOUR / 2);
  for (let read = 0; read < 5; read++) assert.equal(await node.hits("k"), false);
  assert.equal(node.stub.seen(/leases$/).length, 1);
  assert.match(node.stub.warnings.join(), /no lease was granted/);
  advance(t, performance, HOUR / 2);
  await node.openLease();
});

test("a lease is closed after a minute without reads", async (t) => {
  await using node = await withCopyOf("k");
  await node.answerPoll({ leaseMillis: HOUR, invalidations: [] });
  advance(t, performance, 60_000);
  await node.answerPoll({ leaseMillis: HOUR, invalidations: [] });
  assert.match(String(node.stub.requests.at(-1)?.line), /^DELETE .*\/leases\/l1$/);
});

for (const [transport, clients, options] of [
  ["its own connections", 2, "{}"],
  ["fetch", 1, "{ fetch }"],
] as const) {
  test(`a process that reads copies through ${transport} exits by itself, and closes its leases`, async (t) => {
    await using node = await CopyingNode.start();
    const renewal = () => (transport === "fetch" ? { leaseMillis: HOUR, invalidations: [] } : never());
    node.stub.respond = (request) => (request.line.endsWith("/poll") ? renewal() : node.respond(request));
    const program = `
      import { Holdfast } from "holdfast-client";
      const caches = Array.from({ length: ${clients} }, () => new Holdfast(${options}).cache("c").withLocalCopies());
      process.stdin.on("data", () => caches.forEach((cache) => cache.get("k")));`;
    const env = { ...process.env, HOLDFAST_URL: node.stub.url };
    const child = spawn(process.execPath, ["--input-type=module", "-e", program], { env, cwd: import.meta.dirname });
    t.after(() => child.kill());
    const exit = once(child, "exit");
    child.stdin.write("read");
    await until(() => node.stub.seen(/poll/).length >= clients);
    child.stdin.end();
    await until(() => child.exitCode !== null);
    assert.deepEqual(await exit, [0, null]);
    assert.equal(node.stub.seen(/^DELETE/).length, clients);
    assert.equal(node.stub.seen(/leases$/).length, clients);
  });
}
