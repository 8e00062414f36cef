// Compiled and run as an ES module and as CommonJS, with each version of Keyv.

import assert from "node:assert/strict";
import { ClosedError, Holdfast } from "holdfast-client";
import { createKeyv, KeyvHoldfast } from "holdfast-client/keyv";
import { Keyv } from "keyv";

async function main(): Promise<void> {
  const holdfast = new Holdfast({ onWarning: () => {} });
  const created: Keyv<number> = createKeyv<number>(holdfast, "formats", { namespace: "a", ttl: 1000 });
  assert(created instanceof Keyv);
  createKeyv(holdfast, "formats", { throwOnErrors: true });
  const store = new KeyvHoldfast(holdfast, "formats");
  new Keyv(store, { namespace: "b" });
  assert.equal(store.namespace, "b");
  await holdfast.close();
  await assert.rejects(store.get("k"), ClosedError);
}

void main();
