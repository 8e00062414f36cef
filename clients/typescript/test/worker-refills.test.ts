// The requests of a prefetching worker to a node whose commits end only when the test says so.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { never, StubNode, until } from "./stub-node.js";

const LIMIT = { timeout: 120_000 };

/** Holds each request after the first until the next `commit`, so that all have a latency of one step. */
class Commits implements Disposable {
  readonly #pending: { body: string; commit: () => void }[] = [];

  constructor(private readonly node: StubNode) {
    node.respond = ({ body }) =>
      node.requests.length > 1 ? new Promise<void>((commit) => this.#pending.push({ body, commit })) : undefined;
  }

  /** Returns how many messages each request acknowledges and receives, once there are this many requests. */
  async inFlight(count: number): Promise<number[][]> {
    await until(() => this.#pending.length >= count);
    await sleep(100);
    const bodies = this.#pending.map(({ body }) => JSON.parse(body));
    return bodies.map((body) => [body.acks?.length ?? 0, (body.receive ?? body).max ?? 0]).sort();
  }

  commit(): void {
    for (const { commit } of this.#pending.splice(0)) commit();
  }

  [Symbol.dispose](): void {
    this.node.respond = () => undefined;
    this.commit();
  }
}

/** A handler that ends only when `finishOne` is called. */
function steppedHandler() {
  const running: (() => void)[] = [];
  return {
    handle: () => new Promise<void>((finish) => running.push(finish)),
    async finishOne() {
      await until(() => running.length);
      running.shift()?.();
    },
  };
}

test("a backlog fills a prefetch of 1,000 in four round trips", LIMIT, async () => {
  await using node = await StubNode.start();
  using commits = new Commits(node);
  node.enqueue(1100);
  await node.client.queue("q").consume(never, { prefetch: 999 });
  for (let step = 0; step < 3; step++) {
    assert.deepEqual(await commits.inFlight(3), Array(3).fill([0, 100]));
    commits.commit();
  }
  assert.deepEqual([await commits.inFlight(0), node.requests.length], [[], 10]);
});

test("a short queue is polled with one request", LIMIT, async () => {
  await using node = await StubNode.start();
  using commits = new Commits(node);
  node.enqueue(99);
  await node.client.queue("q").consume(never, { prefetch: 999 });
  assert.deepEqual(await commits.inFlight(1), [[0, 100]]);
});

for (const [prefetch, expected] of [
  [9, "0,1 1,0"],
  [0, "1,0"],
] as const) {
  const outcome = prefetch ? "overlaps with" : "waits for";
  test(`with a prefetch of ${prefetch}, a receive from all shards ${outcome} the acknowledgement`, LIMIT, async () => {
    await using node = await StubNode.start();
    using commits = new Commits(node);
    const { handle, finishOne } = steppedHandler();
    node.enqueue(20);
    await node.client.queue("q").consume(handle, { prefetch });
    // After a second, the next receive must not be part of a settlement.
    await sleep(1100);
    await finishOne();
    assert.equal((await commits.inFlight(prefetch ? 2 : 1)).join(" "), expected);
  });
}

test("a slow node gets four requests and then one larger batch", LIMIT, async () => {
  await using node = await StubNode.start();
  const { handle, finishOne } = steppedHandler();
  node.enqueue(1100);
  {
    using commits = new Commits(node);
    await node.client.queue("q").consume(handle, { prefetch: 999 });
    for (let count = 0; count < 30; count++) {
      await finishOne();
      await sleep(20);
    }
    assert.equal((await commits.inFlight(4)).length, 4);
  }
  await until(() => node.acks.length === 30);
  assert.ok(node.seen(/settle/).length <= 2);
});
