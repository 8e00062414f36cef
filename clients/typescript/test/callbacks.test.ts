import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { never, Reply, StubNode, until } from "./stub-node.js";

const LIMIT = { timeout: 120_000 };

test("a generator is refused, and its message is not acknowledged", async () => {
  await using node = await StubNode.start();
  async function* generator() {}
  await assert.rejects(node.client.queue("q").consume(generator), /is a generator/);
  await assert.rejects(node.client.withLock("a", {}, generator), /is a generator/);
  await assert.rejects(node.client.election("e").participate(generator), /is a generator/);
  node.enqueue(1);
  await node.client.queue("q").consume(() => generator());
  await until(() => node.seen(/fail/).length);
  assert.deepEqual(node.acks, []);
});

test("work that a callback only returns is refused", async () => {
  await using node = await StubNode.start();
  const lease = new Reply('{"code":"entry-unknown"}', { "Fill-Lease": "1.1.1; ttl=10" }, 404);
  node.respond = ({ line }) => (line.startsWith("GET caches") ? lease : undefined);
  const results = { lastValueFrom: { "@@observable": () => {} }, "Promise.all": [Promise.resolve()] };
  for (const [remedy, result] of Object.entries(results)) {
    const work = () => result;
    await assert.rejects(node.client.withLock("a", {}, work), new RegExp(remedy));
    await assert.rejects(node.client.cache("c").getOrLoad("k", work), new RegExp(remedy));
  }
  await node.client.withLock("a", {}, () => ({ subscribe() {} }));
});

test("timers run between the blocking handlers of one receive", async () => {
  await using node = await StubNode.start();
  const events: string[] = [];
  const block = () => {
    events.push("handler");
    setTimeout(() => events.push("timer"), 1);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
  };
  node.enqueue(3);
  await node.client.queue("q").consume(block, { concurrency: 3 });
  await until(() => events.length === 6);
  assert.deepEqual(events, ["handler", "timer", "handler", "timer", "handler", "timer"]);
});

test("a handler has the context of its worker, and not that of the previous message", async () => {
  await using node = await StubNode.start();
  const storage = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  node.enqueue(3);
  await storage.run("worker", () =>
    node.client.queue("q").consume(async ({ id }) => {
      seen.push(storage.getStore());
      storage.enterWith(id);
      await sleep(1);
      storage.enterWith(id);
    }),
  );
  await until(() => seen.length === 3);
  assert.deepEqual(seen, ["worker", "worker", "worker"]);
});

test("an onWarning that throws or rejects does not stop the worker", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  for (const onWarning of [() => assert.fail("logger"), async () => assert.fail("logger")]) {
    await using node = await StubNode.start({ onWarning });
    node.enqueue(2);
    await node.client.queue("q").consume(() => assert.fail("handler"));
    await until(() => node.seen(/fail/).length === 2);
  }
  assert.equal(warn.mock.calls.filter((call) => call.arguments[1] === "onWarning has failed").length, 4);
});

for (const target of ["worker", "client"]) {
  test(`closing the ${target} from handlers waits only for the others`, LIMIT, async () => {
    await using node = await StubNode.start();
    const ended: string[] = [];
    let started = 0;
    const worker = await node.client.queue("q").consume(
      async ({ id }) => {
        started++;
        await until(() => started === 3);
        await (id === "2" ? sleep(1200) : (target === "worker" ? worker : node.client).close(Infinity));
        ended.push(id);
      },
      { concurrency: 3 },
    );
    node.enqueue(3);
    await until(() => node.acks.length === 3);
    assert.equal(ended[0], "2");
  });
}

test("a close that a handler starts without awaiting it resolves after the acknowledgement", async () => {
  await using node = await StubNode.start();
  let acks: number | undefined;
  node.enqueue(1);
  await node.client.queue("q").consume(() => {
    void node.client.close(Infinity).then(() => {
      acks = node.acks.length;
    });
  });
  await until(() => acks !== undefined);
  assert.equal(acks, 1);
});

test("closing under a lock in a term releases both afterwards", LIMIT, async () => {
  await using node = await StubNode.start();
  const { client } = node;
  await client.election("e").participate(() => client.withLock("a", {}, () => client.close(Infinity)));
  await until(() => node.seen(/DELETE sessions/).length);
  assert.equal(node.seen(/release|resign/).length, 2);
  assert.deepEqual(node.warnings, []);
});

test("a handler that exceeds its timeout fails even if it returns", async () => {
  await using node = await StubNode.start();
  node.enqueue(1);
  await node.client.queue("q").consume(({ signal }) => once(signal, "abort"), { handlerTimeout: 10 });
  await until(() => node.seen(/fail/).length);
  assert.match(node.warnings.join(), /handlerTimeout/);
  assert.deepEqual(node.acks, []);
});

test("a handler that outlasts its client is reported, extended and then released", async () => {
  await using node = await StubNode.start();
  let finish: ((value?: unknown) => void) | undefined;
  node.enqueue(1, { visibilityMillis: 15_000 });
  await node.client.queue("q").consume(
    () =>
      new Promise((resolve) => {
        finish = resolve;
      }),
  );
  await until(() => finish);
  await node.client.close(0);
  assert.match(node.warnings.join(), /timeout of close/);
  const before = node.extensions().length;
  await until(() => node.extensions().length > before);
  finish?.();
  await until(() => node.seen(/release/).length);
});

test("an extension that becomes due during a blocking handler is sent before the next one starts", async () => {
  await using node = await StubNode.start();
  const extensions: number[] = [];
  const block = () => {
    const isFirst = extensions.push(node.extensions().length) === 1;
    if (isFirst) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5100);
  };
  node.enqueue(2, { visibilityMillis: 15_000 });
  await node.client.queue("q").consume(block, { concurrency: 2 });
  await until(() => extensions.length === 2);
  assert.notEqual(extensions[1], 0);
});

test("a later close limits an unlimited wait for handlers, terms and holders", LIMIT, async () => {
  await using node = await StubNode.start();
  let started = 0;
  node.enqueue(1);
  await node.client.lock("a");
  await node.client.election("e").participate(() => ++started && never());
  const worker = await node.client.queue("q").consume(({ signal }) => ++started && once(signal, "abort"));
  await until(() => started === 2);
  await Promise.all([worker.close(Infinity), node.client.close(Infinity), node.client.close(0)]);
  assert.match(node.warnings.join(), /timeout of close.*closed while holding/);
});

test("a handler that is cancelled by a late extension is extended until it ends", LIMIT, async () => {
  await using node = await StubNode.start();
  node.enqueue(1, { visibilityMillis: 10_000 });
  let extended = false;
  await node.client.queue("q").consume(async ({ signal }) => {
    node.respond = ({ body }) => (body.includes("extends") && !signal.aborted ? never() : undefined);
    await once(signal, "abort");
    const before = node.extensions().length;
    await until(() => node.extensions().length > before);
    extended = true;
  });
  await until(() => node.seen(/release/).length);
  assert(extended);
});

test("the fill lease of an abandoned call is not renewed", LIMIT, async () => {
  const renewed: string[] = [];
  const fetch = async (url: string, { method }: RequestInit) => {
    if (method === "POST") renewed.push(url);
    return Response.json({}, { headers: { "Holdfast-Node": "n1", "Fill-Lease": "1; ttl=1" } });
  };
  await using node = await StubNode.start({ fetch });
  const cache = node.client.cache("c");
  const controller = new AbortController();
  const load = () => until(() => renewed.length >= 3);
  const abandon = () => {
    controller.abort();
    return load();
  };
  await Promise.all([cache.getOrLoad("abandoned", abandon, { signal: controller.signal }), cache.getOrLoad("k", load)]);
  assert.doesNotMatch(renewed.join(), /abandoned/);
});
