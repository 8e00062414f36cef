import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { UnavailableError } from "holdfast-client";
import { never, StubNode, until } from "./stub-node.js";

const times = <T>(length: number, call: () => T) => Array.from({ length }, call);

test("a burst reuses a bounded number of connections, and does not delay other paths", async () => {
  await using node = await StubNode.start({ requestsMax: 4 });
  await Promise.all([...times(300, () => node.client.queue("q").send(1)), node.client.cache("c").get("k")]);
  assert.equal(node.connections, 4);
  assert(node.requests.findIndex(({ line }) => line.startsWith("GET")) < 100);
});

test("a burst may take longer than the request timeout", async () => {
  const fetch = () => sleep(100, Response.json({ id: "0-1" }, { headers: { "Holdfast-Node": "n1" } }));
  await using node = await StubNode.start({ requestsMax: 1, requestTimeout: "2s", fetch });
  assert.deepEqual(await Promise.all(times(25, () => node.client.queue("q").send(1))), Array(25).fill("0-1"));
});

test("in an outage, waiting calls fail without being sent", async () => {
  await using node = await StubNode.start({ requestsMax: 1, requestTimeout: 500 });
  node.respond = never;
  const errors = await Promise.all(
    times(200, () =>
      node.client
        .queue("q")
        .send(1)
        .catch((error) => error),
    ),
  );
  assert(errors.filter((error) => error instanceof UnavailableError).length > 150);
});

test("locks and workers do not wait for ordinary calls, and aborted calls free their places", async () => {
  await using node = await StubNode.start({ requestsMax: 1 });
  node.respond = ({ body }) => (body === "stuck" ? never() : undefined);
  const queue = node.client.queue("q");
  const controller = new AbortController();
  const stuck = times(20, () => assert.rejects(queue.send("stuck", { signal: controller.signal }), /AbortError/));
  await node.client.withLock("a", {}, () => {});
  node.enqueue(1);
  await queue.consume(() => Promise.reject(new Error()));
  await until(() => node.seen(/fail/).length);
  controller.abort();
  await Promise.all(stuck);
  await queue.send("next");
  assert.deepEqual(
    node.seen(/messages/).map(({ body }) => body),
    ["stuck", "next"],
  );
});

test("a burst to many keys of a cache does not delay a queue", async () => {
  await using node = await StubNode.start({ requestsMax: 1 });
  const reads = Array.from({ length: 20 }, (_, key) => node.client.cache("c").get(`${key}`));
  await Promise.all([...reads, node.client.queue("q").send(1)]);
  assert.equal(node.requests[2]?.line, "POST queues/q/messages");
});

test("with a function for the key, each caller's request presents that caller's key", async () => {
  const keys = new AsyncLocalStorage<string>({ defaultValue: "background" });
  await using node = await StubNode.start({ key: () => keys.getStore() ?? "" });
  node.respond = ({ line }) => (line.endsWith("/increment") ? { value: "1" } : undefined);
  const cache = node.client.cache("c");
  const calls = (name: string) => [node.client.lock(name), cache.increment("n"), cache.getOrLoad("k", () => 1)];
  await Promise.all(["a", "b"].flatMap((key) => keys.run(key, () => calls(key))));
  for (const line of [/acquire/, /increment/, /entries\/k/]) {
    assert.deepEqual(
      node
        .seen(line)
        .map(({ headers }) => headers.authorization)
        .sort(),
      ["Bearer a", "Bearer b"],
    );
  }
});
