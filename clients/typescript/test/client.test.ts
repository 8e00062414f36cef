// What needs no cluster. The conformance suite tests the rest.

import assert from "node:assert/strict";
import { getEventListeners, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { BatchError, ClosedError, Holdfast, HoldfastError, UnavailableError } from "holdfast-client";

const url = "http://node";

/** Returns a client whose requests all get the function's result. */
function answering(respond: (init: RequestInit) => object): Holdfast {
  return new Holdfast({
    url,
    fetch: async (_, init) => Response.json(respond(init), { headers: { "Holdfast-Node": "n1" } }),
  });
}

const calls: ((client: Holdfast) => Promise<unknown>)[] = [
  (client) => client.lock("a"),
  (client) => client.queue("a").consume(() => {}),
  (client) => client.topic("a").subscribe(() => {}),
  (client) => client.election("a").participate(() => {}),
  (client) => client.group("a").join("b"),
  (client) => client.cache("a").watch().next(),
];

test("a wrong address fails even unlimited calls", async () => {
  const server = createServer((_, response) => response.writeHead(404, { Connection: "close" }).end()).unref();
  await once(server.listen(0, "127.0.0.1"), "listening");
  await using client = new Holdfast({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, key: "" });
  for (const call of calls) await assert.rejects(call(client), /ConfigurationError.*not from a Holdfast node/);
  await once(server.close(), "close");
  await assert.rejects(client.lock("a"), /ConfigurationError.*ECONNREFUSED/);
});

for (const [status, code, requestTimeout] of [
  [429, "queue-full", "2m"],
  [503, "store-unreachable", "2s"],
  [503, "no-leader", "2s"],
] as const) {
  test(`a timeout has ${code} as its cause`, async () => {
    const headers = { "Holdfast-Node": "n1", "Content-Type": "application/problem+json", "Retry-After": "3600" };
    const fetch = async () => Response.json({ code, detail: "rejected" }, { status, headers });
    await using client = new Holdfast({ url, fetch, requestTimeout });
    const queue = client.queue("a");
    const error = await queue.send("x").catch((thrown) => thrown);
    assert(error instanceof UnavailableError && error.cause instanceof HoldfastError);
    assert.deepEqual([error.code, error.cause.code], ["unavailable", code]);
    assert.equal(error.message.includes("majority"), code === "no-leader");
  });
}

test("a closed client refuses calls", async () => {
  const client = answering(() => ({}));
  await client.close();
  for (const call of calls) await assert.rejects(call(client), ClosedError);
});

test("an invalid option is named without secrets", () => {
  const cases: [object, RegExp][] = [
    [{ url: "" }, /HOLDFAST_URL/],
    [{ url: "node:8081" }, /must have the form/],
    [{ url: "http://user:secret@node" }, /credentials/],
    [{ key: "secret\nline" }, /one line/],
    [{ key: "secret", keyFile: "file" }, /not both/],
    [{ sessionTtl: 15 }, /2s to 1h/],
    [{ ttl: 5 }, /unknown option ttl/],
  ];
  for (const [options, expected] of cases) {
    assert.throws(
      () => new Holdfast({ url, ...options }),
      ({ message }: Error) => expected.test(message) && !message.includes("secret"),
    );
  }
});

test("an invalid argument fails before any request", async () => {
  let requests = 0;
  await using client = answering(() => ({ id: requests++ }));
  await assert.rejects(client.lock("a", { wait: "soon" as never }), /such as "5s"/);
  await assert.rejects(client.lock("a", { timeout: 5 } as never), /unknown option timeout/);
  await assert.rejects(client.queue("a").schedule("s", 1, { tz: "CET" } as never), /use cron, every, zone/);
  await assert.rejects(client.lock("a", { signal: AbortSignal.abort() }), /AbortError/);
  await assert.rejects(client.semaphore("a").acquire(2 as never), /permits: 2/);
  await assert.rejects(client.queue("a").send(Promise.resolve(1)), /JSON value/);
  await assert.rejects(
    client.queue("a").consume(() => {}, { concurrency: 0 }),
    /positive/,
  );
  await assert.rejects(client.cache("a").set("k", 1, { tags: "tag" as never }), /array/);
  assert.equal(requests, 0);
});

test("a call leaves no listener on the caller's signal", async () => {
  await using client = answering(() => ({ id: "0-1" }));
  const { signal } = new AbortController();
  await client.queue("a").send("x", { signal });
  assert.deepEqual(getEventListeners(signal, "abort"), []);
});

test("batches are split by size, and none follows a failure", async () => {
  const rows = [
    { status: 201, id: "0-1" },
    { status: 429, code: "queue-full" },
  ];
  await using client = answering(() => ({ messages: [rows.shift()] }));
  const error = await client
    .queue("a")
    .sendAll(Array(3).fill({ body: "x".repeat(250_000) }))
    .catch((thrown) => thrown);
  assert(error instanceof BatchError);
  assert.deepEqual(
    error.results.map((result) => (typeof result === "string" ? result : result.code)),
    ["0-1", "queue-full", "not-sent"],
  );
});

test("a purge continues where the node stopped", async () => {
  const bodies: unknown[] = [];
  await using client = answering(({ body }) => {
    bodies.push(JSON.parse(String(body)));
    return { purged: 2, more: bodies.length === 1, upTo: ["0-9"] };
  });
  assert.equal(await client.queue("a").purge({ states: ["dead"] }), 4);
  assert.deepEqual(bodies, [{ states: ["dead"] }, { states: ["dead"], upTo: ["0-9"] }]);
});

test("pauseGroup leaves the directions to the server unless the caller names one", async () => {
  const bodies: unknown[] = [];
  const client = answering((init) => {
    bodies.push(new Response(init.body).json());
    return {};
  });
  await client.queue("q").pauseGroup("a");
  await client.queue("q").pauseGroup("a", { send: false });
  assert.deepEqual(await Promise.all(bodies), [{ group: "a" }, { group: "a", send: false, receive: true }]);
  await client.close();
});
