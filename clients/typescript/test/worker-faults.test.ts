// Workers whose node responds late or never. The conformance suite tests the rest.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { never, Reply, StubNode, until } from "./stub-node.js";

const LIMIT = { timeout: 120_000 };

const containing = (node: StubNode, text: string) => node.requests.filter(({ body }) => body.includes(text));

test("a receive keeps its key beyond the request timeout", LIMIT, async () => {
  await using node = await StubNode.start({ requestTimeout: "3s" });
  node.respond = ({ body }) => (body.includes("2000ms") ? new Reply("{}", {}, 504) : undefined);
  await node.client.queue("q").consume(String);
  await until(() => node.warnings.length);
  const failed = node.requests.length;
  await until(() => node.requests.length > failed);
  const polls = containing(node, "2000ms").map(({ headers }) => headers);
  node.respond = () => undefined;
  assert.equal(new Set(polls.map((headers) => headers["idempotency-key"])).size, 1);
  assert.match(String(polls.at(-1)?.prefer), /retry/);
});

test("handlers without prefetch share requests while the node is slow", LIMIT, async () => {
  await using node = await StubNode.start();
  let handled = 0;
  let requests: number | undefined;
  node.respond = ({ line }) => (line.includes("settle") ? until(() => requests !== undefined) : undefined);
  node.enqueue(30);
  await node.client.queue("q").consume(({ id }) => sleep(20 * Number(id)).then(() => handled++), { concurrency: 30 });
  await until(() => handled === 30);
  requests = node.seen(/settle/).length;
  await until(() => node.acks.length === 30);
  assert(requests <= 4, `${requests} requests`);
});

for (const failure of ["request", "items"]) {
  test(`acknowledgements are repeated as a batch after a failure of the ${failure}`, LIMIT, async () => {
    await using node = await StubNode.start();
    node.respond = (request) => {
      if (request !== containing(node, "acks")[0]) return undefined;
      if (failure === "request") return new Reply('{"code":"queue-paused"}', {}, 409);
      return { outcomes: JSON.parse(request.body).acks.map(() => ({ outcome: "unavailable" })) };
    };
    node.enqueue(20);
    await node.client.queue("q").consume(String, { prefetch: 20 });
    await until(() => node.acks.length === 20 || node.seen(/DELETE/).length);
    assert.deepEqual(node.seen(/DELETE/), []);
  });
}

for (const prefetch of [0, 5]) {
  test(`a worker reports redeliveries only if it prefetches: ${prefetch}`, LIMIT, async () => {
    await using node = await StubNode.start();
    const seen: string[][] = [];
    node.enqueue(1, { receipt: "first" });
    node.enqueue(2, { attempt: 2 });
    await node.client.queue("q").consume(() => seen.push(node.seen(/receipts/).map(({ line }) => line)), { prefetch });
    await until(() => seen.length === 3);
    const steps = ["PATCH queues/q/receipts/r0", "DELETE queues/q/receipts/r0", "PATCH queues/q/receipts/r1"];
    assert.deepEqual(seen, prefetch ? [[], steps.slice(0, 1), steps] : [[], [], []]);
    assert(node.seen(/PATCH/).every(({ headers }) => headers.prefer === "start"));
    assert(containing(node, "max").every(({ headers }) => headers.prefer?.includes("prefetch") === prefetch > 0));
  });
}

test("a message whose start is rejected reaches no handler", LIMIT, async () => {
  await using node = await StubNode.start();
  const handled: string[] = [];
  const stale = new Reply('{"code":"stale-receipt"}', {}, 410);
  node.respond = ({ line }) => (line === "PATCH queues/q/receipts/r0" ? stale : undefined);
  node.enqueue(2, { attempt: 2 });
  await node.client.queue("q").consume(({ id }) => handled.push(id), { prefetch: 1 });
  await until(() => handled.length);
  assert.deepEqual(handled, ["1"]);
});

test("prefetching resumes only after a quick job", LIMIT, async () => {
  await using node = await StubNode.start();
  const sizes = () => containing(node, "max").map(({ body }) => Number(/"max":(\d+)/.exec(body)?.[1]));
  node.enqueue(4, { visibilityMillis: 4000 });
  await node.client.queue("q").consume(() => until(() => containing(node, "releases").length), { prefetch: 3 });
  await until(() => sizes().length > 3);
  assert.deepEqual(new Set(sizes().slice(1)), new Set([1]));
  node.enqueue(1);
  await until(() => sizes().includes(4, 1));
});

test("extensions pass a balancer that keeps choosing a frozen node", LIMIT, async () => {
  await using node = await StubNode.start();
  node.respond = (request) => (node.extensions().slice(0, 3).includes(request) ? never() : undefined);
  node.enqueue(2, { visibilityMillis: 15_000 });
  const extended = () => node.extensions().length > 3;
  await node.client.queue("q").consume(({ signal }) => until(() => extended() || signal.aborted), { prefetch: 1 });
  await until(() => node.acks.length === 2 || node.warnings.length);
  assert.deepEqual(node.warnings, []);
});

test("closing waits for neither a start nor a subscription that a silent node does not confirm", LIMIT, async () => {
  await using node = await StubNode.start();
  node.enqueue(1, { attempt: 2 });
  node.respond = () => (node.seen(/PATCH/).length ? never() : undefined);
  const worker = await node.client.topic("t").subscribe(() => assert.fail(), { prefetch: 1 });
  await until(() => node.seen(/PATCH/).length);
  await worker.close(0);
  assert.equal(node.seen(/release/).length, 1);
  node.respond = () => undefined;
});

test("running handlers share their extensions", LIMIT, async () => {
  await using node = await StubNode.start();
  node.enqueue(100, { visibilityMillis: 9000 });
  await node.client.queue("q").consume(never, { concurrency: 100 });
  await until(() => node.extensions().length || node.seen(/PATCH/).length);
  assert.equal(JSON.parse(node.extensions()[0]?.body ?? "{}").extends?.length, 100);
});

test("a receive beyond the limit of messages in flight counts as empty", LIMIT, async () => {
  await using node = await StubNode.start();
  node.respond = () => sleep(50, new Reply('{"code":"too-many-in-flight"}', { "Retry-After": "1" }, 429));
  await node.client.queue("q").consume(String);
  await until(() => node.requests.length > 2);
  assert.equal(new Set(node.requests.map(({ headers }) => headers["idempotency-key"])).size, node.requests.length);
  assert.deepEqual(node.warnings, []);
});

test("shards are extended separately", LIMIT, async () => {
  await using node = await StubNode.start();
  for (const id of ["0-a", "1-a", "0-b"]) node.enqueue(1, { id, receipt: id, visibilityMillis: 9000 });
  const batches = () => node.extensions().map(({ body }) => String(body.match(/\d-[ab]/g)));
  node.respond = ({ body }) => (body.includes("extends") && body.includes("1-a") ? never() : undefined);
  const extended = until(() => batches().some((batch) => batch.includes("0-a")));
  await node.client.queue("q").consume(() => extended, { concurrency: 3 });
  await extended;
  assert(batches().includes("0-a,0-b"), batches().join(" "));
});
