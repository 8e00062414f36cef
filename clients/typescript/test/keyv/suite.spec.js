// Keyv's own tests for stores.

import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import keyvTestSuite, { keyvIteratorTests } from "@keyv/test-suite";
import { Holdfast } from "holdfast-client";
import { createKeyv, KeyvHoldfast } from "holdfast-client/keyv";
import { Keyv } from "keyv";
import * as test from "vitest";

const holdfast = new Holdfast({ requestTimeout: "1m", cacheTimeout: "1m" });
test.afterAll(() => holdfast.close());

// Some tests do not await their change, which could then take effect in the next test.
const changes = [];
for (const name of ["set", "delete", "deleteMany"]) {
  const method = KeyvHoldfast.prototype[name];
  KeyvHoldfast.prototype[name] = function (...values) {
    changes.push(method.apply(this, values));
    return changes.at(-1);
  };
}
test.afterEach(async () => {
  await setImmediate();
  await Promise.all(changes.splice(0));
});

test.describe("KeyvHoldfast", () => {
  const cache = randomUUID();
  keyvTestSuite(test, Keyv, () => new KeyvHoldfast(holdfast, cache));
});

test.describe("createKeyv", () => {
  const cache = randomUUID();
  function CreatedKeyv({ namespace = "keyv" }) {
    return createKeyv(holdfast, cache, { namespace });
  }
  keyvIteratorTests(test, CreatedKeyv, () => undefined);
});
