// Waits that the session's feed does not announce. The stub's feed never responds.

import assert from "node:assert/strict";
import { suite, test } from "node:test";
import { HoldfastError } from "holdfast-client";
import { Reply, StubNode, until } from "./stub-node.js";

const WAITERS = 200;

/** Lets all callers wait, and responds to the reads of the session and of tickets, which are named by their owners. */
async function startWaiters(state: (owners: string[]) => unknown, ticket: unknown) {
  const node = await StubNode.start();
  const owners: string[] = [];
  node.respond = ({ line, body }) => {
    if (line.includes("/acquire")) {
      const { owner } = JSON.parse(body);
      owners.push(owner);
      return { state: "WAITING", ticket: owner };
    }
    if (line === "GET sessions/s") return until(() => owners.length === WAITERS).then(() => state(owners));
    return line.startsWith("GET tickets") ? ticket : undefined;
  };
  const locks = Array.from({ length: WAITERS }, () => node.client.lock("a").catch((error) => error));
  return { node, locks };
}

const session = (waits: number, holders: unknown[]) => ({
  holds: holders.map((owner) => ({ owner })),
  permits: [],
  leads: [],
  counts: { waits, permitWaits: 0, candidacies: 0 },
});

suite("waiters", { concurrency: true }, () => {
  test("read their session instead of their tickets, and only one that has a grant claims it", async () => {
    const started = await startWaiters((owners) => session(WAITERS - 1, [owners[0]]), { state: "HELD", token: "7" });
    await using node = started.node;
    assert.equal((await Promise.race(started.locks)).token, 7n);
    await until(() => node.seen(/^GET sessions\/s$/).length === 2);
    assert.equal(node.seen(/^GET tickets/).length, 1);
  });

  for (const [cause, state] of [
    ["a wait has ended without a grant", session(WAITERS - 1, [])],
    ["the session cannot be read", new Reply('{"code":"forbidden"}', {}, 403)],
  ] as const) {
    test(`read their tickets if ${cause}`, async () => {
      const started = await startWaiters(() => state, new Reply('{"code":"deadlock"}', {}, 409));
      await using _ = started.node;
      for (const error of await Promise.all(started.locks)) {
        assert(error instanceof HoldfastError);
        assert.equal(error.code, "deadlock");
      }
    });
  }
});
