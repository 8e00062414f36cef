// Does some work while holding a lock: node lock.ts LOCK STEPS
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const NODES = (process.env.HOLDFAST_URL ?? "http://127.0.0.1:8081,http://127.0.0.1:8082").split(",");
const TTL = 15_000; // milliseconds after which others get the lock if this process dies

/** Sends a request, and retries it on the next node with the same idempotency key until the outcome is known. */
async function send(method = "GET", path = "", body = {}) {
  const headers = new Headers({ "Content-Type": "application/json", "Holdfast-Routing": "forward" });
  headers.set("Idempotency-Key", randomUUID());
  if (process.env.HOLDFAST_KEY) headers.set("Authorization", `Bearer ${process.env.HOLDFAST_KEY}`);
  const request = { method, headers, body: method === "GET" ? null : JSON.stringify(body) };
  const end = performance.now() + TTL;
  for (let attempt = 0; performance.now() < end; attempt++) {
    const url = `${NODES[attempt % NODES.length]}/api/v1/${path}`;
    const { status, answer } = await fetch(url, { ...request, signal: AbortSignal.timeout(5_000) })
      .then(async (response) => ({ status: response.status, answer: await response.json() }))
      .catch(() => ({ status: 0, answer: null })); // without a response the outcome is unknown, so retry
    if (status >= 200 && status < 300) return answer;
    if (![0, 429, 500, 502, 503, 504].includes(status)) throw new Error(answer.detail);
    await sleep(200);
  }
  throw new Error(`timed out: ${method} ${path}`);
}

/** Owns locks for as long as it is kept alive. */
class Session {
  id = "";
  end = performance.now() + TTL; // counts from when the request is sent

  async open(name = "") {
    this.id = (await send("POST", "sessions", { name, ttl: `${TTL}ms` })).session;
    this.keepAlive();
  }

  async keepAlive() {
    while (this.isAlive()) {
      await sleep(TTL / 3, null, { ref: false });
      const end = performance.now() + TTL;
      this.end = await send("POST", `sessions/${this.id}/keepalive`).then(() => end, () => 0);
    }
  }

  isAlive() {
    return performance.now() < this.end;
  }

  /** Returns the fencing token. */
  async acquire(lock = "", wait = "0s") {
    let answer = await send("POST", `locks/${lock}/acquire?poll=0s`, { session: this.id, wait, claim: "10s" });
    while (answer.state === "WAITING") answer = await send("GET", `tickets/${answer.ticket}?wait=3s`);
    return answer.token;
  }
}

const lock = encodeURIComponent(process.argv[2]);
const session = new Session();
await session.open("lock.ts");
const token = await session.acquire(lock, "1m");
for (let step = 1; step <= Number(process.argv[3]); step++) {
  if (!session.isAlive()) throw new Error("the lock may be lost: stop");
  console.log(`step ${step} under token ${token}`); // pass the token to the protected resource
  await sleep(1_000);
}
await send("POST", `locks/${lock}/release`, { session: session.id, token });
await send("DELETE", `sessions/${session.id}`);
