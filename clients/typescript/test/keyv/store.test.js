// What Keyv's suite does not cover: Holdfast's limits, namespaces and outages. Runs with each version of Keyv.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { Holdfast } from "holdfast-client";
import { createKeyv, KeyvHoldfast } from "holdfast-client/keyv";
import { Keyv } from "keyv";

const IS_KEYV_5 = "generateIterator" in Keyv.prototype;
const LONG_TIMEOUTS = { requestTimeout: "1m", cacheTimeout: "1m" };
const LONG = "ü".repeat(300);
const OVERSIZED = "x".repeat(1024 * 1024);

const warnings = [];
const holdfast = new Holdfast({
  ...LONG_TIMEOUTS,
  onWarning: (message, cause) => warnings.push(`${message}: ${cause}`),
});
const CACHE = randomUUID();
after(() => holdfast.close());

const fresh = (options) => createKeyv(holdfast, CACHE, { namespace: randomUUID(), ...options });

async function pairsOf(keyv) {
  const pairs = new Map();
  for await (const [key, value] of keyv.iterator()) pairs.set(key, value);
  return pairs;
}

async function startStub(respond) {
  const server = createServer((_, response) => respond(response)).on("connection", (socket) => socket.unref());
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

test("any string is a distinct key, and is iterated", async () => {
  const keyv = fresh();
  const odd = [
    ".",
    "..",
    "a\0b",
    "a\ud800",
    "a\ud801",
    "a\ufffd",
    "a?",
    "a/b",
    "a%2Fb",
    "a~2Fb",
    "a:b",
    "a~3Ab",
    "sha256:0",
    LONG,
    `${LONG}x`,
  ];
  for (const key of odd) assert.equal(await keyv.set(key, { key }), true);
  for (const key of odd) assert.deepEqual(await keyv.get(key), { key });
  const many = Array.from({ length: 150 }, (_, index) => `k${index}`);
  await keyv.setMany(many.map((key) => ({ key, value: { key } })));
  const expected = new Map([...odd, ...many].map((key) => [key, { key }]));
  assert.deepEqual(await keyv.getMany([...expected.keys()]), [...expected.values()]);
  assert.deepEqual(await pairsOf(keyv), expected);
});

test("namespaces that overlap as text share nothing, and are cleared separately", async () => {
  const namespaces = ["a", "a:b", "a~3Ab", "a b,c", LONG, `${LONG}x`];
  const keyvs = namespaces.map((namespace) => fresh({ namespace }));
  const pairs = (index) => new Map(["b:c", "c", LONG].map((key) => [key, index]));
  for (const [index, keyv] of keyvs.entries()) {
    await keyv.setMany(Array.from(pairs(index), ([key, value]) => ({ key, value })));
  }
  for (const [index, keyv] of keyvs.entries()) {
    assert.deepEqual(await pairsOf(keyv), pairs(index));
    await keyv.clear();
    assert.deepEqual(await keyv.getMany([...pairs(index).keys()]), [undefined, undefined, undefined]);
  }
});

test("two namespaces cannot share a store", () => {
  const store = new KeyvHoldfast(holdfast, CACHE);
  new Keyv({ store, namespace: "first" });
  assert.throws(() => new Keyv({ store, namespace: "second" }), /create a store for each Keyv/);
});

test("calls that are not awaited keep their order", async () => {
  const keyv = fresh();
  const calls = {
    s: (value) => keyv.set("k", value),
    d: () => keyv.delete("k"),
    c: () => keyv.clear(),
  };
  for (const sequence of ["sd", "ds", "sc", "cs", "sds", "dsd", "ssss", "ssdss", "sscd"]) {
    for (const gap of [() => {}, setImmediate]) {
      const results = [];
      for (const [index, call] of [...sequence].entries()) {
        results.push(calls[call](index));
        const pause = gap();
        if (pause) await pause;
      }
      await Promise.all(results);
      // Within one turn, the store cannot tell these deletions from those that have overtaken a write.
      const isDeleted = !sequence.endsWith("s") || (gap !== setImmediate && (IS_KEYV_5 ? /c/ : /[cd]/).test(sequence));
      assert.equal(await keyv.get("k"), isDeleted ? undefined : sequence.length - 1, sequence);
    }
  }
  await keyv.set("k", 1);
  void keyv.delete("k");
  assert.equal(await keyv.get("k"), undefined);
});

test("the writes of a busy key share requests, and do not hold up other keys", async (t) => {
  const held = [];
  const respond = (response) => response.writeHead(204, { "Holdfast-Node": "n1" }).end();
  const url = await startStub((response) =>
    response.req.url.includes("busy") ? held.push(response) : respond(response),
  );
  const client = new Holdfast({ url, ...LONG_TIMEOUTS });
  t.after(() => client.close());
  const keyv = createKeyv(client, "c");
  const writes = [keyv.set("busy", 0)];
  while (held.length < 1) await sleep(5);
  for (let value = 1; value < 100; value++) writes.push(keyv.set("busy", value));
  assert.equal(await keyv.set("other", 1), true);
  respond(held[0]);
  while (held.length < 2) await sleep(5);
  respond(held[1]);
  assert.deepEqual(await Promise.all(writes), Array(100).fill(true));
  assert.equal(held.length, 2);
});

test("deletions of a key that wait together share a request", async (t) => {
  let requests = 0;
  const url = await startStub((response) => {
    requests++;
    response.writeHead(204, { "Holdfast-Node": "n1" }).end();
  });
  const client = new Holdfast({ url, ...LONG_TIMEOUTS });
  t.after(() => client.close());
  const store = new KeyvHoldfast(client, "c");
  const deleted = await Promise.all(Array.from({ length: 100 }, () => store.delete("k")));
  assert.deepEqual(deleted, [true, ...Array(99).fill(false)]);
  assert.equal(requests, 1);
});

test("without eviction, an outage deletes no value that the caller has not deleted", async (t) => {
  let isUp = true;
  const client = new Holdfast({
    cacheTimeout: "6s",
    onWarning: () => {},
    fetch: async (...request) =>
      isUp ? fetch(...request) : new Response("", { status: 503, headers: { "Holdfast-Node": "n1" } }),
  });
  t.after(() => client.close());
  const [name, options] = [randomUUID(), { settings: { eviction: "none" } }];
  const [keyv, other] = [client, holdfast].map((each) => createKeyv(each, name, options));
  await other.set("k", "old");
  isUp = false;
  assert.equal(await keyv.set("k", "new"), false);
  await keyv.deleteMany(Array.from({ length: 10_001 }, (_, index) => `k${index}`));
  isUp = true;
  while (!(await keyv.set("recovered", 1))) await sleep(50);
  assert.equal(await keyv.get("k"), "old");
  assert.equal(await other.set("k", OVERSIZED), false);
  assert.equal(await other.get("k"), undefined);
});

test("the previous values do not return after an outage, however many changes have failed", async (t) => {
  let isUp = true;
  const unavailable = { status: 503, headers: { "Holdfast-Node": "n1" } };
  const options = {
    cacheTimeout: "6s",
    onWarning: () => {},
    fetch: async (...request) => (isUp ? fetch(...request) : new Response("", unavailable)),
  };
  const clients = [new Holdfast(options), new Holdfast(options)];
  t.after(() => Promise.all(clients.map((client) => client.close())));
  const stores = [...clients, clients[1]].map((client) => {
    const namespace = randomUUID();
    return {
      keyv: createKeyv(client, CACHE, { namespace }),
      other: fresh({ namespace }),
    };
  });
  const [few, many] = stores;
  const keys = ["deleted", "replaced", "kept"];
  for (const { other } of stores) await other.setMany(keys.map((key) => ({ key, value: "old" })));
  isUp = false;
  await Promise.all([
    few.keyv.get("kept"),
    many.keyv.deleteMany(Array.from({ length: 10_000 }, (_, index) => `k${index}`)),
  ]);
  for (const { keyv } of stores) {
    assert.deepEqual([await keyv.delete("deleted"), await keyv.set("replaced", "new")], [false, false]);
  }
  isUp = true;
  for (const { keyv, other } of stores) {
    while ((await other.getMany(["deleted", "replaced"])).some(Boolean)) {
      assert.deepEqual([await keyv.get("deleted"), await keyv.get("replaced")], [undefined, undefined]);
      await sleep(50);
    }
  }
  assert.equal(await few.other.get("kept"), "old");
});

test("a listener of the application does not make a store shared", async () => {
  const store = new KeyvHoldfast(holdfast, CACHE).on("error", () => {});
  const keyv = new Keyv({ store, namespace: randomUUID() });
  assert.equal(await keyv.set("k", 1), true);
  await keyv.clear();
  assert.equal(await keyv.get("k"), undefined);
});

test("a namespace can be set later, as NestJS does", async () => {
  const keyv = createKeyv(holdfast, CACHE);
  await keyv.set("k", 1);
  keyv.namespace = randomUUID();
  await keyv.set("k", 2);
  await keyv.clear();
  assert.deepEqual([await keyv.get("k"), await createKeyv(holdfast, CACHE).get("k")], [undefined, 1]);
});

test("entries are stored under the namespace, where a bare store finds them too", async () => {
  await fresh({ namespace: "my:app" }).set("GET:/k", 1);
  assert.deepEqual(JSON.parse((await holdfast.cache(CACHE).get("my~3Aapp:GET:~2Fk")).text()), { value: 1 });
  const bare = new Keyv({ store: new KeyvHoldfast(holdfast, CACHE), namespace: "my:app", useKeyPrefix: false });
  assert.equal(await bare.get("GET:/k"), 1);
});

test("a batch delete reports the keys that existed", async () => {
  const keyv = fresh();
  await keyv.setMany(["a", "b", LONG].map((key) => ({ key, value: 1 })));
  assert.deepEqual(await keyv.deleteMany(["a", LONG]), IS_KEYV_5 ? true : [true, true]);
  assert.deepEqual(await keyv.deleteMany(["a", "b"]), IS_KEYV_5 ? false : [false, true]);
  assert.deepEqual(await keyv.hasMany(["a", "b", LONG]), [false, false, false]);
});

test("an oversized value is reported, and deletes the previous one", async () => {
  const keyv = fresh();
  await keyv.setMany(["a", "b"].map((key) => ({ key, value: "old" })));
  assert.equal(await keyv.set("a", OVERSIZED), false);
  assert.match(warnings.at(-1), /a write of the Keyv store/);
  const results = await keyv.setMany([
    { key: "b", value: OVERSIZED },
    { key: "c", value: "new" },
  ]);
  assert.deepEqual(results, [false, true]);
  assert.deepEqual(await keyv.getMany(["a", "b", "c"]), [undefined, undefined, "new"]);
});

test("a missing cache is created with the settings, and lifetimes follow Keyv's rules", async () => {
  const name = randomUUID();
  const store = new KeyvHoldfast(holdfast, name, { settings: { ttl: 1, staleWhileRevalidate: "1h" } });
  assert.deepEqual(await pairsOf(store), new Map());
  const lifetimes = { forever: undefined, zero: 0, decade: 10 * 365 * 86_400_000, short: 0.5 };
  await Promise.all(Object.entries(lifetimes).map(([key, ttl]) => store.set(key, key, ttl)));
  while (!(await holdfast.cache(name).get("keyv:short")).stale) await sleep(20);
  assert.deepEqual(await store.getMany(Object.keys(lifetimes)), ["forever", "zero", "decade", undefined]);
  assert.deepEqual([await store.get("short"), await store.has("short")], [undefined, false]);
  assert.deepEqual([...(await pairsOf(store)).keys()], ["decade", "forever", "zero"]);
});

test("an unserialized value or an invalid lifetime is refused, and changes nothing", async () => {
  const [store, key] = [new KeyvHoldfast(holdfast, CACHE), randomUUID()];
  await store.set(key, "old");
  await assert.rejects(store.set(key, { value: 1 }), /keep its serializer enabled/);
  for (const ttl of [NaN, { ttl: 60 }]) await assert.rejects(store.set(key, "new", ttl), /ttl must be milliseconds/);
  assert.equal(await store.get(key), "old");
});

test("a store with its own client survives disconnect, which NestJS calls for each application", async () => {
  const keyv = createKeyv(LONG_TIMEOUTS, CACHE, { namespace: randomUUID() });
  const [stored] = await Promise.all([keyv.set("k", 1), keyv.disconnect()]);
  assert.deepEqual([stored, await keyv.get("k")], [true, 1]);
});

test("with localCopies, hits need no request and reflect the writes of others, until disconnect", async (t) => {
  const [cache, requests] = [randomUUID(), []];
  const record = (url, init) => {
    requests.push(`${init.method} ${url}`);
    return fetch(url, init);
  };
  const count = (pattern) => requests.filter((line) => pattern.test(line)).length;
  const client = new Holdfast({ ...LONG_TIMEOUTS, fetch: record });
  t.after(() => client.close());
  const [reader, writer] = [createKeyv(client, cache, { localCopies: true }), createKeyv(holdfast, cache)];
  const isHit = async (read) => {
    const before = count(/entries/);
    await read();
    return count(/entries/) === before;
  };
  const readAll = () => reader.getMany(["a", "b", "c"]);
  await reader.set("a", { price: 1 });
  await writer.set("b", 2);
  await writer.set("c", 3);
  const deadline = Date.now() + 60_000;
  while (!(await isHit(readAll)) || !(await isHit(() => reader.get("a")))) {
    assert(Date.now() < deadline, "the entries are copied");
    await sleep(20);
  }

  (await reader.get("a")).price = 0;
  await writer.set("b", 4);
  await writer.delete("c");
  assert.deepEqual(await readAll(), [{ price: 1 }, 4, undefined]);
  await writer.clear();
  assert.equal(await reader.get("a"), undefined);

  await reader.disconnect();
  assert(count(/^DELETE .*\/leases\//));
  assert.deepEqual([await isHit(readAll), await isHit(readAll)], [false, false]);
});

test("localCopies must be a boolean that the settings do not contradict", () => {
  assert.throws(() => fresh({ localCopies: "false" }), /must be a boolean/);
  assert.throws(() => fresh({ localCopies: true, settings: { clientCopies: false } }), /requires the setting/);
});

test("with a silent cluster, calls fail after one default timeout, with one warning for each kind", async (t) => {
  const reported = [];
  const client = new Holdfast({
    url: await startStub(() => {}),
    requestTimeout: "1h",
    onWarning: (message) => reported.push(message),
  });
  t.after(() => client.close());
  const keyv = createKeyv(client, "silent");
  // With a timeout for each call, these would outlast the test.
  for (let round = 0; round < 100; round++) {
    assert.deepEqual([await keyv.get("k"), await keyv.set("k", 1), await keyv.delete("k")], [undefined, false, false]);
  }
  assert.deepEqual(reported, [
    "requests to the cache silent fail fast until it responds",
    ...["read", "write", "delete"].map((kind) => `a ${kind} of the Keyv store silent failed (reported once a minute)`),
  ]);
});

test("the default timeout outlasts the replacement of a frozen leader", async (t) => {
  const statuses = [429];
  const url = await startStub((response) =>
    response.writeHead(statuses.pop() ?? 204, { "Holdfast-Node": "n1", "Retry-After": "5" }).end(),
  );
  const client = new Holdfast({ url });
  t.after(() => client.close());
  assert.equal(await createKeyv(client, "paused", { throwOnErrors: true }).delete("k"), true);
});

test("with throwOnErrors, a failure reaches the caller", async () => {
  await assert.rejects(fresh({ throwOnErrors: true }).set("k", OVERSIZED), { code: "body-too-large" });
});
