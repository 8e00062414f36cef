import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { Content } from "holdfast-client";
import { StubNode } from "./stub-node.js";

test("a value that JSON would lose is refused at any depth, alone and in a batch", async () => {
  await using node = await StubNode.start();
  const queue = node.client.queue("q");
  const lossy = [
    ...[NaN, Infinity, 1n, undefined, Symbol(), () => {}, new Date(0), /a/, [1].values(), Promise.resolve(1)],
    ...[new Set([1]), runInNewContext("new Map()"), new URLSearchParams("a=1"), new Response("a"), new Blob(["a"])],
    Object.assign(new Error("a"), { code: 1 }),
  ];
  for (const body of [...lossy, ...lossy.map((value) => ({ a: [value] })), { a: Buffer.alloc(1) }, "a\ud800"]) {
    await assert.rejects(queue.send(body), TypeError);
    await assert.rejects(queue.sendAll([{ body: 1 }, { body }]), TypeError);
    await assert.rejects(node.client.cache("c").set("k", body), TypeError);
  }
  await assert.rejects(queue.send({ ids: new Set() }), /Set \(at "ids"\).*serializer/);
  await assert.rejects(queue.send(Buffer.alloc(8 << 20)), { code: "body-too-large", status: 413 });
  assert.deepEqual(node.requests, []);
});

test("instances and absent properties are sent as JSON", async () => {
  await using node = await StubNode.start();
  class Order {
    note = undefined;
    at = 1;
    total = () => 1;
  }
  for (const order of [new Order(), new Order()]) await node.client.queue("q").send(order);
  assert.equal(node.requests[0]?.body, '{"at":1}');
});

test("bytes are copied when the call is made", async () => {
  await using node = await StubNode.start();
  const bytes = Buffer.from("old");
  const sends = [bytes, new Content(bytes, "image/png")].map((body) => node.client.queue("q").send(body));
  bytes.write("new");
  await Promise.all(sends);
  assert.deepEqual(
    node.requests.map(({ body }) => body),
    ["old", "old"],
  );
});

test("a value in the place of options is refused", async () => {
  await using node = await StubNode.start();
  const { client } = node;
  const [cache, queue, topic, election] = [
    client.cache("c"),
    client.queue("q"),
    client.topic("t"),
    client.election("e"),
  ];
  const work = () => {};
  for (const wrong of [500, true, work, [], new AbortController().signal] as never[]) {
    const calls = [
      [cache.create(wrong), cache.get("k", wrong), cache.set("k", 1, wrong), cache.delete("k", wrong)],
      [cache.increment("k", 1, wrong), cache.getOrLoad("k", work, wrong), cache.watch("", wrong).next()],
      [queue.define(wrong), queue.send(1, wrong), queue.sendAll([], wrong), queue.consume(work, wrong)],
      [queue.stats(wrong), queue.purge(wrong), queue.redrive(wrong), queue.cancel("1", wrong), queue.delete(wrong)],
      [topic.publish(1, wrong), topic.subscribe(work, wrong), client.lock("a", wrong)],
      [election.campaign(wrong), election.participate(work, wrong), client.semaphore("s").acquire(wrong)],
    ];
    await Promise.all(calls.flat().map((call) => assert.rejects(call, /TypeError: expected/)));
  }
  await assert.rejects(queue.sendAll({ body: 1 } as never), /expected messages/);
  assert.deepEqual(node.requests, []);
});

test("options of a message mean the same alone and in a batch", async () => {
  await using node = await StubNode.start();
  const queue = node.client.queue("q");
  const options: object = { group: { toString: () => "g" }, attributes: { absent: undefined, n: 1 } };
  await queue.send(1, options);
  await queue.sendAll([{ body: 1, ...options }]);
  assert.match(`${node.requests[0]?.line}`, /\?group=g&attribute.n=1$/);
  assert.match(`${node.requests[1]?.body}`, /"group":"g","attributes":{"n":"1"}/);
  const refused: object[] = [{ deduplicationId: { id: 1 } }, { attributes: { a: {} } }, { attributes: new Map() }];
  for (const wrong of [...refused, { attributes: { A: "1", a: "2" } }]) {
    await assert.rejects(queue.send(1, wrong), TypeError);
    await assert.rejects(queue.sendAll([{ body: 1, ...wrong }]), TypeError);
  }
});

test("a permit or a term is refused as a guard", async () => {
  await using node = await StubNode.start();
  await using permit = await node.client.semaphore("s").acquire();
  await using term = await node.client.election("e").campaign();
  for (const guard of [permit, term as never]) {
    await assert.rejects(node.client.queue("q").send(1, { guard }), /hold of a lock/);
    await assert.rejects(node.client.cache("c").set("k", 1, { guard }), /hold of a lock/);
  }
});

test("a serializer whose result would not be decoded is refused", async () => {
  const encode = () => new Content(Buffer.from("1"), "application/octet-stream");
  await using node = await StubNode.start({ serializer: { encode, decode: () => 1 } });
  await assert.rejects(node.client.queue("q").send(1), /media type of its own/);
});

test("an instance whose state JSON cannot see is refused", async () => {
  await using node = await StubNode.start();
  class Money {
    readonly #cents = 5;
    get cents() {
      return this.#cents;
    }
  }
  await node.client.queue("q").send([{}, [], Object.create(null)]);
  await assert.rejects(node.client.queue("q").send({ price: new Money() }), /private fields/);
});

test("a CloudEvent with long options is not sent as a batch", async () => {
  await using node = await StubNode.start();
  const event = new Content(Buffer.from("{}"), "application/cloudevents+json");
  await node.client.queue("q").send(event, { attributes: { a: "ü".repeat(800) } });
  assert.equal(node.requests[0]?.body, "{}");
});
