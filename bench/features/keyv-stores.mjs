// The features through Keyv. The argument is "holdfast" for Holdfast's store, or "peer" for that of Redis.

import assert from "node:assert/strict";
import { ENTRY, expect, ITEM, keys, load, serve, TEXT } from "./trials.mjs";

await serve(async (feature, size, stack) => {
  const localCopies = feature.startsWith("copied");
  const options = { namespace: "bench", throwOnErrors: true };
  const keyv =
    process.argv[2] === "peer"
      ? load("@keyv/redis").createKeyv(process.env.REDIS_URL, options)
      : load("holdfast-client/keyv").createKeyv(
          stack.use(new (load("holdfast-client").Holdfast)()),
          localCopies ? "keyv-copies" : "keyv",
          { ...options, localCopies },
        );
  stack.defer(() => keyv.disconnect());
  const text = TEXT.slice(0, size);
  const names = keys("item.", size);
  const entries = names.map((key) => ({ key, value: ITEM }));

  switch (feature) {
    case "hit":
    case "copied-hit":
      await keyv.set("key", text);
      return async () => expect(size, await keyv.get("key"));
    case "write":
      return async () => assert(await keyv.set("key", text));
    case "copied-write":
      return async () => assert(await keyv.set("key", ENTRY));
    case "read-many":
      await keyv.setMany(entries);
      return async () => expect(size, (await keyv.getMany(names)).filter(Boolean));
    case "write-many":
      return async () => expect(size, (await keyv.setMany(entries)).filter(Boolean));
    case "clear":
      return () => keyv.setMany(entries).then(() => keyv.clear());
  }
});
