// What the scenarios for caches in the conformance suite do not cover.

import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchError, UnavailableError } from "holdfast-client";
import { Reply, StubNode } from "./stub-node.js";

test("an invalid batch is refused before its first request", async () => {
  await using node = await StubNode.start();
  const cache = node.client.cache("c");
  const valid = Array.from({ length: 1000 }, (_, index) => ({ key: `k${index}`, value: 1 }));
  await assert.rejects(cache.getMany("ab"), /must be an array/);
  await assert.rejects(cache.deleteMany([...valid.map(({ key }) => key), ".."]), TypeError);
  await assert.rejects(cache.setMany({ a: 1 } as never), /must be an array/);
  await assert.rejects(cache.setMany(new Map([["a", 1]]) as never), /key, value/);
  await assert.rejects(cache.setMany([...valid, { key: "k", value: new Set() }]), /not Set/);
  await assert.rejects(cache.setMany([...valid, { key: "k", value: 1, ttl: -1 }]), /ttl must be/);
  assert.deepEqual(node.requests, []);
});

test("the options of an entry override those of its batch", async () => {
  await using node = await StubNode.start();
  node.respond = () => ({ items: [] });
  const entries = [
    { key: "a", value: 1 },
    { key: "b", value: 1, ttl: Infinity, tags: [] },
  ];
  await node.client.cache("c").setMany(entries, { ttl: "1s", tags: ["t"] });
  const { items } = JSON.parse(node.requests[0]?.body ?? "");
  assert.deepEqual([items[0].ttl, items[0].tags, items[1].ttl, items[1].tags], ["1000ms", ["t"], "0ms", []]);
});

test("refused entries are reported in the order of the batch", async () => {
  await using node = await StubNode.start();
  node.respond = () => ({
    items: [
      { key: "a", status: 201 },
      { key: "b", status: 507, code: "cache-full" },
    ],
  });
  const entries = ["a", "b", "a"].map((key) => ({ key, value: 1 }));
  const error = await node.client
    .cache("c")
    .setMany(entries)
    .catch((thrown) => thrown);
  assert(error instanceof BatchError);
  const results = error.results.map((result) => (typeof result === "string" ? result : result.code));
  assert.deepEqual(results, ["a", "cache-full", "a"]);
});

test("a key that cannot be read or deleted fails its batch", async () => {
  await using node = await StubNode.start();
  node.respond = () => ({ items: [{ key: "a", status: 503, code: "store-unreachable" }] });
  await assert.rejects(node.client.cache("c").getMany(["a"]), { code: "store-unreachable" });
  await assert.rejects(node.client.cache("c").deleteMany(["a"]), {
    code: "outcome-unknown",
    message: /store-unreachable/,
  });
});

test("a failed batch read is not reported as a change with an unknown outcome", async () => {
  await using node = await StubNode.start({ requestTimeout: "1s" });
  node.respond = () => new Reply(JSON.stringify({ code: "internal" }), {}, 500);
  await assert.rejects(node.client.cache("c").getMany(["a"]), UnavailableError);
});

test("a read qualifies for the fast path of a node", async () => {
  await using node = await StubNode.start();
  await node.client.cache("c").get("user:1");
  assert.equal(node.requests[0]?.line, "GET caches/c/entries/user:1");
  assert.equal(node.requests[0]?.headers["holdfast-routing"], undefined);
});
