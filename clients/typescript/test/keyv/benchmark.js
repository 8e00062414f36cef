// Compares the time of a hit through Keyv with that of @keyv/redis. The stores take turns, so both meet the same load.

import assert from "node:assert/strict";
import { createKeyv as createRedisKeyv } from "@keyv/redis";
import { createKeyv } from "holdfast-client/keyv";

const KEY = "/prices/tea";
const VALUE = { text: "x".repeat(1000) };
const READS = 1000;
const WARM_UP_ROUNDS = 30;
const ROUNDS = 31;

const median = (numbers) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

/** Returns the median time of sequential hits, in microseconds. */
async function measure(keyv) {
  const times = [];
  for (let read = 0; read < READS; read++) {
    const start = performance.now();
    const value = await keyv.get(KEY);
    times.push(1000 * (performance.now() - start));
    assert.equal(value.text, VALUE.text);
  }
  return median(times);
}

assert(process.env.REDIS_URL, "set REDIS_URL, such as redis://127.0.0.1:6379");
const options = { namespace: "benchmark" };
const stores = [createKeyv({}, "keyv-benchmark", options), createRedisKeyv(process.env.REDIS_URL, options)];
for (const keyv of stores) await keyv.set(KEY, VALUE, 3_600_000);

const rounds = [];
for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
  const [holdfast, redis] = [await measure(stores[0]), await measure(stores[1])];
  if (round >= 0) rounds.push({ holdfast, redis, ratio: holdfast / redis });
}
for (const [name, unit] of Object.entries({ holdfast: " µs", redis: " µs", ratio: "" })) {
  const values = rounds.map((round) => round[name]);
  const [middle, least, most] = [median(values), Math.min(...values), Math.max(...values)].map((it) => it.toFixed(1));
  console.log(`${name}: ${middle}${unit} (rounds from ${least} to ${most})`);
}
for (const keyv of stores) await keyv.disconnect();
