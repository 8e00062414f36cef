import assert from "node:assert/strict";
import { test } from "node:test";
import { StubNode, until } from "./stub-node.js";

const LIMIT = { timeout: 120_000 };

/** Returns the size of each batch in the given list of the settlements. */
function batchSizes(node: StubNode, list: "extends" | "releases"): number[] {
  return node.seen(/settle/).flatMap(({ body }) => JSON.parse(body)[list]?.length ?? []);
}

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

test("an invalid prefetch is refused before any request", async () => {
  await using node = await StubNode.start();
  for (const prefetch of [-1, 1001, 1.5, NaN, Infinity, true, "20", null] as number[]) {
    await assert.rejects(node.client.queue("q").consume(String, { prefetch }), /prefetch must be an integer from 0/);
    await assert.rejects(node.client.topic("t").subscribe(String, { prefetch }), RangeError);
  }
  assert.deepEqual(node.requests, []);
});

test("prefetched messages are handled in order while acknowledgements are unconfirmed", LIMIT, async () => {
  await using node = await StubNode.start();
  const handled: string[] = [];
  node.respond = ({ line }) => (line.includes("settle") ? until(() => handled.length === 5) : undefined);
  node.enqueue(5);
  await node.client.queue("q").consume(({ id }) => handled.push(id), { prefetch: 4 });
  await until(() => node.acks.length === 5);
  assert.deepEqual(handled, ["0", "1", "2", "3", "4"]);
});

test("closing releases prefetched messages in batches before the handler ends", LIMIT, async () => {
  await using node = await StubNode.start();
  node.enqueue(300);
  let started = 0;
  const handle = () => {
    started++;
    return until(() => sum(batchSizes(node, "releases")) === 250);
  };
  const worker = await node.client.queue("q").consume(handle, { prefetch: 250 });
  await until(() => started && node.seen(/receive/).length === 3);
  await worker.close(Infinity);
  assert.deepEqual(batchSizes(node, "releases").sort(), [100, 100, 50]);
  assert.deepEqual([started, node.acks, node.warnings], [1, ["r0"], []]);
});

test("prefetched messages are extended together, and a lost one reaches no handler", LIMIT, async () => {
  await using node = await StubNode.start();
  node.respond = ({ body }) => {
    const outcome = ({ receipt }: { receipt: string }) => ({ outcome: receipt === "lost" ? "stale" : "done" });
    return body.includes("extends") ? { outcomes: JSON.parse(body).extends.map(outcome) } : undefined;
  };
  node.enqueue(1);
  for (const id of ["lost", "kept"]) node.enqueue(1, { id, receipt: id, visibilityMillis: 15_000 });
  const handled: string[] = [];
  await node.client.queue("q").consume(
    async ({ id }) => {
      handled.push(id);
      await until(() => node.warnings.join().includes("message lost of queues/q is skipped"));
    },
    { prefetch: 2 },
  );
  await until(() => node.acks.includes("kept"));
  assert.equal(batchSizes(node, "extends")[0], 2);
  assert.deepEqual([handled, node.seen(/fail/)], [["0", "kept"], []]);
});

test("a blocking handler is acknowledged before the next prefetched message starts", LIMIT, async () => {
  let settlements = 0;
  await using node = await StubNode.start({
    fetch: (url, init) => {
      if (`${url}`.endsWith("/settle")) settlements++;
      return fetch(url, init);
    },
  });
  const seen: number[] = [];
  const block = () => {
    seen.push(settlements);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
  };
  node.enqueue(3);
  await node.client.queue("q").consume(block, { prefetch: 20 });
  await until(() => node.acks.length === 3);
  assert.deepEqual(seen, [0, 1, 2]);
});
