// The same jobs through node-redis and amqplib.

import { randomUUID } from "node:crypto";
import { Arrivals, concurrently, ENTRY, expect, ITEM, keys, load, serve, TEXT } from "./trials.mjs";

const UNLOCK = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";
const PERSISTENT = { persistent: true };

/** @type {import("./trials.mjs").Rows} */
async function rabbitMqRows(feature, size, stack) {
  const connection = await load("amqplib").connect(process.env.RABBITMQ_URL, { noDelay: true });
  stack.defer(() => connection.close());
  const channel = await connection.createConfirmChannel();
  stack.defer(() => channel.close());
  if (feature === "topic") {
    return () => {
      channel.publish("amq.topic", `topic-${size}.created`, Buffer.from(ENTRY), PERSISTENT);
      return channel.waitForConfirms();
    };
  }
  const queue = `typescript-${feature}-${size}`;
  const bodies = feature === "message" ? [TEXT.slice(0, size)] : Array(size).fill(ITEM);
  const arrivals = new Arrivals();
  await channel.assertQueue(queue, { arguments: { "x-queue-type": "quorum" } });
  await channel.prefetch(100);
  await channel.consume(queue, (/** @type {unknown} */ message) => {
    channel.ack(message);
    arrivals.add();
  });
  return () => {
    for (const body of bodies) channel.sendToQueue(queue, Buffer.from(body), PERSISTENT);
    return Promise.all([arrivals.expect(bodies.length), channel.waitForConfirms()]);
  };
}

await serve(async (feature, size, stack) => {
  if (["message", "messages", "topic"].includes(feature)) return rabbitMqRows(feature, size, stack);
  const redis = await load("redis").createClient({ url: process.env.REDIS_URL }).connect();
  stack.defer(() => redis.close());
  const text = TEXT.slice(0, size);
  const names = keys("item.", size);
  const values = names.flatMap((key) => [key, ITEM]);

  await redis.flushDb();
  switch (feature) {
    case "lock":
      return concurrently(size, async (caller) => {
        const owner = randomUUID();
        await redis.set(`lock/${caller}`, owner, { condition: "NX", expiration: { type: "EX", value: 30 } });
        await redis.eval(UNLOCK, { keys: [`lock/${caller}`], arguments: [owner] });
      });
    case "hit":
    case "copied-hit":
      await redis.set("key", text);
      return async () => expect(size, await redis.get("key"));
    case "write":
      return () => redis.set("key", text);
    case "copied-write":
      return () => redis.set("key", ENTRY);
    case "load":
      return async () => {
        const key = randomUUID();
        return (await redis.get(key)) ?? redis.set(key, text);
      };
    case "counter":
      return concurrently(size, () => redis.incr("key"));
    case "read-many":
      await redis.mSet(values);
      return async () => expect(size, await redis.mGet(names));
    case "write-many":
      return () => redis.mSet(values);
    case "clear":
      return async () => {
        await redis.mSet(values);
        await redis.unlink(await redis.keys("item.*"));
      };
  }
});
