// Tests the installed package from CommonJS, on the cluster at HOLDFAST_URL. See clients/conformance/check-package.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { deserialize, serialize } from "node:v8";
import { Content, Holdfast, type Message, type Serializer, UnprocessableError } from "holdfast-client";

const OPTIONS = { requestTimeout: "1m", onWarning: () => {} } as const;

test("messages are counted, cancelled, redriven and purged, and the queue is deleted", async () => {
  await using client = new Holdfast(OPTIONS);
  const queue = client.queue(randomUUID());
  await queue.create({ visibility: "10m" });
  const id = await queue.send(1);
  assert.deepEqual([await queue.cancel(id), await queue.cancel(id)], [true, false]);
  await queue.sendAll([{ body: "a" }, { body: "b" }, { body: "later", delay: "1h" }]);
  const worker = await queue.consume((message) => Promise.reject(new UnprocessableError(message.text())));
  while ((await queue.stats()).dead < 2) await sleep(100);
  await worker.close(Infinity);
  assert.equal(await queue.redrive({ reason: "UnprocessableError: a" }), 1);
  const { bytes, oldestReady, oldestBlocked, ...counts } = await queue.stats();
  assert(bytes > 0 && oldestReady >= 0 && oldestBlocked === 0);
  assert.deepEqual(counts, { ready: 1, inFlight: 0, delayed: 1, dead: 1, runnable: 1, unavailableShards: [] });
  assert.equal(await queue.purge({ olderThan: 3_600_000 }), 0);
  assert.deepEqual([await queue.purge({ states: ["dead"] }), await queue.purge(), await queue.redrive()], [1, 2, 0]);
  assert.deepEqual([await queue.delete(), await queue.delete()], [true, false]);
});

test("a serializer preserves values in caches and in a publication with long attributes", async () => {
  const serializer: Serializer = {
    encode: (value) => new Content(serialize(value), "application/x-v8"),
    decode: ({ data }) => deserialize(data),
  };
  await using client = new Holdfast({ ...OPTIONS, serializer });
  const value = { at: new Date(0), ids: new Set([1n]) };
  const name = randomUUID();
  const cache = client.cache(name);
  await cache.create();
  assert.deepEqual(await cache.getOrLoad("k", () => value), value);
  assert.deepEqual((await cache.get("k"))?.value, value);
  assert.deepEqual((await cache.watch().next()).value?.get("k")?.value, value);
  await cache.increment("n");
  assert.equal((await cache.get("n"))?.value, "1");

  const attributes = { a: "ü".repeat(500), b: "ü".repeat(500), c: "ü".repeat(500) };
  assert.equal(await client.topic(name).publish(value, { attributes, optional: true }), 0);
  await client.queue(name).create({ topic: name });
  assert.equal(await client.topic(name).publish(value, { attributes, subject: "s" }), 1);
  const message = await new Promise<Message>((resolve) => client.queue(name).consume(resolve));
  assert.deepEqual([message.value, message.attributes.c, message.attributes.subject], [value, attributes.c, "s"]);
});

test("a failed load returns a retained value, but not a deleted one", async () => {
  await using client = new Holdfast(OPTIONS);
  const cache = client.cache(randomUUID());
  const failing = () => Promise.reject(new Error("database"));
  await cache.create({ ttl: "1s", staleIfError: "1h" });
  await cache.set("k", "old");
  while (await cache.get("k")) await sleep(200);
  assert.equal(await cache.getOrLoad("k", failing), "old");
  await assert.rejects(
    cache.getOrLoad("k", () => cache.delete("k").then(failing)),
    /database/,
  );
});

test("single messages and groups are managed", async () => {
  await using client = new Holdfast(OPTIONS);
  const queue = client.queue(randomUUID());
  await queue.create({ visibility: "10m", failuresMax: 1 });
  await queue.pauseGroup("a", { send: false, duration: 3_600_000 });
  const ids = await queue.sendAll(["a", "b", "c"].map((group) => ({ body: 1, group })));
  await assert.rejects(queue.purgeGroup(undefined as never), TypeError);
  assert.equal(await queue.purgeGroup("b"), 1);
  await queue.deliverNow(await queue.send(2, { delay: "1h" }));
  const worker = await queue.consume(() => Promise.reject(new Error("failed")));
  while ((await queue.stats()).dead < 2) await sleep(100);
  assert.match((await queue.consumers())[0]?.name ?? "", /^\d+@.*:node$/);
  await worker.close(Infinity);
  assert.equal(await queue.redrive({ ids }), 1);
  await queue.resumeGroup("a");
  assert.equal((await queue.stats()).runnable, 2);
});

test("a mistaken pattern is reported, found and reset", async () => {
  const warnings: string[] = [];
  await using client = new Holdfast({ ...OPTIONS, onWarning: (text) => warnings.push(text) });
  const name = randomUUID();
  const publish = () => client.topic(name).publish(1, { subject: "orders.eu", mandatory: true });
  await assert.rejects(client.queue(name).create({ topic: name, match: ["orders.>"] }), /for one word/);
  await client.queue(name).create({ topic: name });
  await client.queue(name).update({ match: [] });
  assert.match(warnings.join(), /gets no publications/);
  await assert.rejects(publish(), { code: "subject-unmatched" });
  assert.deepEqual(await client.topics({ prefix: name }), [{ name, subscriptions: 1, temporary: 0 }]);
  assert.equal((await client.queues({ search: name, sort: "-dead", limit: 1 }))[0]?.topic, name);
  assert.equal((await client.queues({ search: name, limit: 100 })).length, 1);
  await client.queue(name).update({ match: null, rate: { count: 1, per: 1000, burst: null }, groupMessagesMax: 5 });
  assert.equal(await publish(), 1);
  await assert.rejects(client.cache(name).update({ ttl: null }), { code: "cache-unknown" });
});

test("a schedule sends its message, and keeps its pause", async () => {
  await using client = new Holdfast(OPTIONS);
  const queue = client.queue(randomUUID());
  await queue.create();
  await queue.schedule("s", { a: 1 }, { every: 1000, catchUp: 60_000, group: "g" });
  const message = await new Promise<Message>((resolve) => queue.consume(resolve));
  assert.deepEqual([message.value, message.group, message.attributes.schedule], [{ a: 1 }, "g", "s"]);
  await queue.pauseSchedule("s");
  assert((await queue.schedule("s", 2, { cron: "@yearly", zone: "Asia/Tokyo", overlap: "allow" })).paused);
  assert.equal(await queue.runSchedule("s"), (await queue.schedules())[0]?.lastMessageId);
  await queue.resumeSchedule("s");
  assert.equal((await queue.schedules())[0]?.next[0]?.getUTCHours(), 15);
  assert.deepEqual([await queue.unschedule("s"), await queue.unschedule("s")], [true, false]);
});

test("an empty, blank or missing filter is refused or selects nothing", async () => {
  await using client = new Holdfast({ ...OPTIONS, onWarning: () => {} });
  const [queue, cache] = [client.queue(randomUUID()), client.cache(randomUUID())];
  await queue.create({ visibility: "10m", failuresMax: 1 });
  await queue.sendAll([{ body: 1 }, { body: 2, group: "a" }]);
  const worker = await queue.consume(() => Promise.reject(new Error("failed")));
  while ((await queue.stats()).dead < 2) await sleep(100);
  await worker.close(Infinity);
  await queue.sendAll([{ body: 3 }, { body: 4, group: "b" }]);
  await queue.schedule("s", 5, { cron: "@yearly", paused: true });
  await cache.create();
  await cache.set("plain", 1);
  await cache.set("tagged", 1, { tags: ["t"] });
  type Operation = (value: never) => Promise<unknown>;
  const required: Operation[] = [
    (group) => queue.purgeGroup(group),
    (group) => queue.pauseGroup(group),
    (id) => queue.cancel(id),
    (name) => queue.unschedule(name),
    (state) => queue.purge({ states: [state] }),
    (id) => queue.redrive({ ids: [id] }),
    (tag) => cache.purge(tag),
    () => cache.purge(),
    (key) => cache.delete(key),
  ];
  const optional: Operation[] = [
    (states) => queue.purge({ states }),
    (olderThan) => queue.purge({ olderThan }),
    (states) => queue.purgeGroup("b", { states }),
    (olderThan) => queue.purgeGroup("b", { olderThan }),
    (group) => queue.redrive({ group }),
    (reason) => queue.redrive({ reason }),
    (ids) => queue.redrive({ ids }),
  ];
  const empty = ["", " ", "\n", [], null, undefined];
  for (const operation of [...required, ...optional]) {
    for (const value of empty) {
      await operation(value as never).catch((error) => {
        if (!(error instanceof TypeError || (error.status >= 400 && error.status < 500))) throw error;
      });
    }
    const { ready, dead, runnable } = await queue.stats();
    const entries = [(await cache.get("plain"))?.value, (await cache.get("tagged"))?.value];
    assert.deepEqual([ready, dead, runnable, (await queue.schedules()).length], [2, 2, 2, 1], String(operation));
    assert.deepEqual(entries, [1, 1], String(operation));
  }
});
