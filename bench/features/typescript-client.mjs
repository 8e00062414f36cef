// The features through the TypeScript client.

import { randomUUID } from "node:crypto";
import { Holdfast } from "../../clients/typescript/dist/index.js";
import { Arrivals, concurrently, ENTRY, expect, ITEM, keys, serve, TEXT } from "./trials.mjs";

await serve(async (feature, size, stack) => {
  const holdfast = stack.use(new Holdfast());
  const name = `${feature}-${size}`;
  const text = TEXT.slice(0, size);
  const cache = /** @type {import("../../clients/typescript/dist/index.js").Cache<string>} */ (
    feature.startsWith("copied") ? holdfast.cache("copied").withLocalCopies() : holdfast.cache(name)
  );
  const arrivals = new Arrivals();

  /** @param {string} prefix */
  const items = (prefix) => keys(prefix, size).map((key) => ({ key, value: ITEM }));

  /** @param {number} prefetch */
  async function consumedQueue(prefetch) {
    const queue = holdfast.queue(`typescript-${name}`);
    await queue.create();
    await queue.consume(() => arrivals.add(), { prefetch });
    return queue;
  }

  switch (feature) {
    case "lock":
      return concurrently(size, async (caller) => (await holdfast.lock(`${name}/${caller}`)).release());
    case "contended":
      return concurrently(size, async () => (await holdfast.lock(name)).release());
    case "semaphore":
      return concurrently(size, async () => (await holdfast.semaphore(name).acquire()).release());
    case "election":
      return async () => (await holdfast.election(name).campaign({ value: text })).release();
    case "members":
      return async () => expect(size, await holdfast.group(name).members());
    case "message": {
      const queue = await consumedQueue(0);
      return () => Promise.all([arrivals.expect(1), queue.send(text)]);
    }
    case "messages": {
      const queue = await consumedQueue(100);
      return () => Promise.all([arrivals.expect(size), queue.sendAll(Array(size).fill({ body: ITEM }))]);
    }
    case "topic":
      return () => holdfast.topic(name).publish(ENTRY);
    case "schedules":
      return async () => expect(size, await holdfast.queue(name).schedules());
    case "hit":
      return async () => expect(size, (await cache.get("key"))?.value);
    case "copied-hit":
      await cache.set("key", text);
      return async () => expect(size, (await cache.get("key"))?.value);
    case "write":
      return () => cache.set("key", text);
    case "copied-write":
      return () => cache.set("key", ENTRY);
    case "load":
      return () => cache.getOrLoad(randomUUID(), () => text);
    case "counter":
      return concurrently(size, () => cache.increment("key"));
    case "read-many": {
      const wanted = keys("", size);
      return async () => expect(size, [...(await cache.getMany(wanted)).values()].map((entry) => entry.value));
    }
    case "write-many": {
      const values = items("");
      return () => cache.setMany(values);
    }
    case "clear": {
      const values = items("item.");
      return () => cache.setMany(values).then(() => cache.deletePrefix("item."));
    }
  }
});
