// What the load table of the conformance suite does not cover.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Holdfast, UnavailableError } from "holdfast-client";
import { Reply, StubNode, until } from "./stub-node.js";

const problem = (status: number, code: string, headers = {}) => new Reply(JSON.stringify({ code }), headers, status);
const LEASE = problem(404, "entry-unknown", { "Fill-Lease": "1.1.1; ttl=10" });

test("an outage fails loads by default", async () => {
  await using node = await StubNode.start({ requestTimeout: "1s" });
  node.respond = () => problem(503, "no-leader");
  await assert.rejects(
    node.client.cache("c").getOrLoad("k", () => 1),
    UnavailableError,
  );
});

test("with cacheTimeout, loads bypass a cache and its other calls fail at once until it responds", async () => {
  await using node = await StubNode.start({ cacheTimeout: "3s" });
  node.respond = ({ line }) => (line.includes("caches/down") ? problem(503, "no-leader") : undefined);
  const cache = node.client.cache("down");
  assert.equal(await cache.getOrLoad("k", () => new URL("http://a")), "http://a/");
  await assert.rejects(cache.set("k", 1), /not sent/);
  assert.ok(await node.client.cache("other").delete("k"));
  node.respond = () => "cached";
  for (let tries = 0; (await cache.getOrLoad("k", () => "loaded")) === "loaded"; tries++) {
    assert.ok(tries < 600, "the cache is used again");
    await sleep(100);
  }
});

test("an unreachable backing store does not stop other calls", async () => {
  await using node = await StubNode.start({ cacheTimeout: "3s" });
  node.respond = ({ line }) => (line.startsWith("GET") ? problem(503, "store-unreachable") : undefined);
  assert.equal(await node.client.cache("c").getOrLoad("k", () => 1), 1);
  assert.ok(await node.client.cache("c").delete("k"));
});

test("cacheTimeout must be within requestTimeout", () => {
  for (const cacheTimeout of [0, 16_000]) {
    assert.throws(() => new Holdfast({ url: "http://127.0.0.1:1", cacheTimeout }), /at most requestTimeout/);
  }
});

test("work that outlives its loader uses the cache", async () => {
  await using node = await StubNode.start();
  node.respond = () => (node.requests.length === 1 ? LEASE : "cached");
  const cache = node.client.cache("c");
  const ended = new AbortController();
  let later: Promise<unknown> | undefined;
  await cache.getOrLoad("k", () => {
    later = once(ended.signal, "abort").then(() => cache.getOrLoad("k", () => "uncached"));
    return 1;
  });
  ended.abort();
  assert.equal(await later, "cached");
});

for (const keys of ["ab", "a"]) {
  test(`loaders of ${keys} that prefetch each other run twice`, async () => {
    await using node = await StubNode.start();
    node.respond = () => (node.requests.length <= keys.length ? LEASE : "cached");
    let loads = 0;
    const get = (): Promise<unknown> =>
      node.client.cache("c").getOrLoad(keys.charAt(loads % keys.length), () => (++loads < 10 ? get() : 1));
    await get();
    assert.equal(loads, 2);
  });
}

for (const keys of ["aa", "aaa", "aba"]) {
  test(`nested reads of ${keys} do not wait for their own lease`, async () => {
    await using node = await StubNode.start();
    node.respond = ({ line }) => {
      if (!line.startsWith("GET")) return undefined;
      return node.seen(new RegExp(line)).length === 1 ? LEASE : problem(404, "entry-unknown");
    };
    const get = (rest: string): unknown =>
      rest ? node.client.cache("c").getOrLoad(rest.charAt(0), () => get(rest.slice(1))) : "innermost";
    assert.equal(await get(keys), "innermost");
  });
}

test("1,000 callers of one key share their reads, and one of them loads it", async () => {
  await using node = await StubNode.start();
  const filled = Promise.withResolvers<string>();
  node.respond = ({ line, headers }) => {
    if (line.startsWith("PUT")) return filled.resolve("loaded");
    if (node.requests.length === 1) return LEASE;
    return headers.prefer === "wait=0" && !node.seen(/^PUT/).length ? problem(404, "entry-unknown") : filled.promise;
  };
  let loads = 0;
  const load = () => until(() => node.requests.length > 1).then(() => ++loads && "loaded");
  const values = await Promise.all(Array.from({ length: 1000 }, () => node.client.cache("c").getOrLoad("k", load)));
  assert.deepEqual([new Set(values), loads], [new Set(["loaded"]), 1]);
  assert.deepEqual(
    node.seen(/^GET/).map(({ headers }) => headers.prefer),
    ["wait=0", "wait=5", "wait=0"],
  );
});

test("a caller neither joins a read that has been sent, nor depends on its response", async () => {
  await using node = await StubNode.start();
  const first = Promise.withResolvers<string>();
  node.respond = () => (node.requests.length === 1 ? first.promise : "new");
  const get = () => node.client.cache("c").getOrLoad("k", () => "loaded");
  const early = get();
  await until(() => node.requests.length);
  assert.deepEqual(await Promise.all([get(), get()]), ["new", "new"]);
  first.resolve("old");
  assert.deepEqual([await early, node.requests.length], ["old", 2]);
});

test("callers that share a read get their own bytes, and the abort of one leaves the lease to another", async () => {
  await using node = await StubNode.start();
  const cache = node.client.cache<Uint8Array>("c");
  const get = (signal?: AbortSignal) => cache.getOrLoad("k", () => Uint8Array.of(2), { signal });
  node.respond = () => new Reply(Uint8Array.of(1), { "Content-Type": "application/octet-stream" });
  const [, other] = await Promise.all([get().then((bytes) => bytes.fill(0)), get()]);
  assert.deepEqual([...other], [1]);
  const controller = new AbortController();
  node.respond = ({ line }) => (line.startsWith("GET") ? (controller.abort() ?? LEASE) : undefined);
  const [, loaded] = await Promise.all([assert.rejects(get(controller.signal), { name: "AbortError" }), get()]);
  assert.deepEqual([[...loaded], node.seen(/^GET/).length], [[2], 2]);
});
