// Runs the modules of the NestJS guide as they are printed.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { CACHE_MANAGER } from "@nestjs/cache-manager";
import { NestFactory } from "@nestjs/core";
import { MailModule } from "./mail.module.js";
import { PricesModule } from "./prices.module.js";
import { SharedCacheModule } from "./shared-cache.module.js";
import { StockService } from "./stock.service.js";

const OPTIONS = { logger: ["error", "warn"], abortOnError: false };

async function startSecondApplication(t) {
  const module = { module: class {}, imports: [SharedCacheModule, MailModule], providers: [StockService] };
  const app = await NestFactory.create(module, OPTIONS);
  t.after(() => app.close());
  return app;
}

test("a response is cached, and another application reads and deletes it", async (t) => {
  const app = await NestFactory.create(PricesModule, OPTIONS);
  t.after(() => app.close());
  await app.listen(0, "127.0.0.1");
  const other = (await startSecondApplication(t)).get(CACHE_MANAGER);
  const path = `/prices/${randomUUID()}?filter=${"x".repeat(600)}`;
  const request = async () => (await fetch((await app.getUrl()) + path)).json();
  // The interceptor stores a response after sending it.
  const stored = async () => (await other.get(path)) ?? sleep(50).then(stored);

  const first = await request();
  assert.deepEqual(await stored(), first);
  assert.deepEqual(await request(), first);
  await other.del(path);
  const second = await request();
  assert.notDeepEqual(second, first);
  assert.deepEqual(await stored(), second);
});

test("wrap stores a value that a delete has overtaken, but getOrLoad does not", async (t) => {
  const app = await startSecondApplication(t);
  const [manager, stock, key] = [app.get(CACHE_MANAGER), app.get(StockService), randomUUID()];
  await stock.onModuleInit();
  await manager.wrap(key, () => manager.del(key).then(() => 1));
  await stock.count(key, () => stock.invalidate(key).then(() => 1));
  assert.deepEqual([await manager.wrap(key, async () => 2), await stock.count(key, async () => 2)], [1, 2]);
});
