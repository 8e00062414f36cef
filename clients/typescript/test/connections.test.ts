// Names, TLS and proxies between the client and a node. Some tests need the loopback addresses of Linux.

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import * as net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { promisify } from "node:util";
import * as zlib from "node:zlib";
import { type ClientOptions, Holdfast } from "holdfast-client";
import { never, Reply, StubNode, until } from "./stub-node.js";

const directory = mkdtempSync(join(tmpdir(), "holdfast-"));
after(() => rmSync(directory, { recursive: true }));
const request = "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=node -addext subjectAltName=IP:127.0.0.1";
const pem = execFileSync("openssl", request.split(" "), { stdio: "pipe" });
const authority = join(directory, "node.pem");
writeFileSync(authority, pem);
process.env.HOLDFAST_CA = authority;

const accept: http.RequestListener = (_, response) =>
  response.writeHead(200, { "Holdfast-Node": "n1" }).end('{"id":"0-1"}');

/** Listens until the test ends, and returns the port. */
async function listen(t: TestContext, server: net.Server, port = 0, host = "127.0.0.1"): Promise<number> {
  server.on("connection", (socket) => t.after(() => socket.destroy()));
  t.after(() => server.close());
  await once(server.listen(port, host), "listening");
  return (server.address() as net.AddressInfo).port;
}

async function send(url: string, options: ClientOptions = {}): Promise<unknown> {
  await using client = new Holdfast({ url, requestTimeout: "30s", ...options });
  return await client.queue("q").send("x");
}

/** Sends a message from a process with the given environment. */
async function sendWith(env: NodeJS.ProcessEnv, url: string): Promise<void> {
  const program = 'new (require("holdfast-client").Holdfast)({ requestTimeout: "1m" }).queue("q").send("x")';
  await promisify(execFile)(process.execPath, ["-e", program], { env: { ...env, HOLDFAST_URL: url } });
}

function resolveTo(t: TestContext, ...addresses: string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }));
  t.mock.method(dns, "lookup", (_name: string, _options: object, done: (...args: unknown[]) => void) =>
    setImmediate(done, null, found),
  );
}

test("a frozen address of a name is tried last", async (t) => {
  const port = await listen(t, http.createServer(accept));
  await listen(t, net.createServer(), port, "127.0.0.2");
  resolveTo(t, "127.0.0.2", "127.0.0.1");
  await send(`http://node:${port}`, { requestTimeout: "9s" });
});

test("an address that refuses connections is skipped", async (t) => {
  const port = await listen(t, http.createServer(accept));
  resolveTo(t, "127.0.0.2", "127.0.0.1");
  await send(`http://node:${port}`);
});

test("a call that cannot connect has no effect", async (t) => {
  const port = await listen(t, net.createServer());
  t.mock.method(dns, "lookup", () => {});
  for (const url of [`http://node:${port}`, `https://127.0.0.1:${port}`])
    await assert.rejects(send(url, { requestTimeout: 300 }), { name: "UnavailableError" });
});

test("an unknown outcome has the last failure as its cause", async () => {
  await using node = await StubNode.start({ requestTimeout: "3s" });
  const cause = () =>
    node.client
      .queue("q")
      .send("x")
      .catch((error) => [error.name, error.cause?.code]);
  node.respond = () => new Reply('{"code":"outcome-unknown"}', {}, 504);
  const [name, code] = (await cause()) as unknown[];
  assert.equal(name, "OutcomeUnknownError");
  assert(code);
  node.respond = never;
  assert.deepEqual(await cause(), ["OutcomeUnknownError", DOMException.TIMEOUT_ERR]);
});

test("a connection is not kept idle for long unless the server announces its timeout", async (t) => {
  const reusesAfterPause = async (keepAliveTimeout: number) => {
    const sockets = new Set<net.Socket>();
    const server = http.createServer(accept).on("request", ({ socket }) => sockets.add(socket));
    server.keepAliveTimeout = keepAliveTimeout;
    await using client = new Holdfast({ url: `http://127.0.0.1:${await listen(t, server)}` });
    await client.queue("q").send("x");
    await sleep(5000);
    await client.queue("q").send("x");
    return sockets.size === 1;
  };
  assert.deepEqual(await Promise.all([0, 60_000].map(reusesAfterPause)), [false, true]);
});

test("a handshake offers HTTP/1.1 alone", async (t) => {
  const server = https.createServer({ key: pem, cert: pem, ALPNProtocols: ["h2", "http/1.1"] }, accept);
  const connected = once(server, "secureConnection");
  await send(`https://127.0.0.1:${await listen(t, server)}`);
  assert.equal(((await connected)[0] as TLSSocket).alpnProtocol, "http/1.1");
});

test("a working client retries any alert that concerns no certificate", async (t) => {
  const secure = https.createServer({ key: pem, cert: pem });
  secure.on("request", (_, response) => response.setHeader("Connection", "close")).on("request", accept);
  const alerts: number[] = [];
  const proxy = net.createServer((socket) => {
    const alert = alerts.pop();
    if (!alert) secure.emit("connection", socket);
    else socket.on("error", () => {}).once("data", () => socket.end(Buffer.from([21, 3, 3, 0, 2, 2, alert])));
  });
  await using client = new Holdfast({ url: `https://127.0.0.1:${await listen(t, proxy)}`, requestTimeout: "1m" });
  await client.queue("q").send("x");
  const [handshakeFailure, internalError] = [40, 80];
  alerts.push(handshakeFailure, internalError);
  await client.queue("q").send("x");
  assert.deepEqual(alerts, []);
});

test("a port without TLS is a configuration error", async (t) => {
  const port = await listen(t, http.createServer(accept));
  await assert.rejects(send(`https://127.0.0.1:${port}`), /ConfigurationError.*TLS handshake/);
});

test("a missing client certificate is named", async (t) => {
  const server = https.createServer({ key: pem, cert: pem, ca: pem, requestCert: true }, accept);
  const url = `https://127.0.0.1:${await listen(t, server)}`;
  await assert.rejects(send(url), /ConfigurationError.*requires a client certificate/);
});

test("NODE_EXTRA_CA_CERTS names an authority", async (t) => {
  const url = `https://127.0.0.1:${await listen(t, https.createServer({ key: pem, cert: pem }, accept))}`;
  await sendWith({ NODE_EXTRA_CA_CERTS: authority }, url);
  await assert.rejects(sendWith({}, url), /cannot be trusted/);
});

test("HTTP_PROXY is used only with NODE_USE_ENV_PROXY, and only while it works", async (t) => {
  await using node = await StubNode.start();
  const proxy = http.createServer(accept);
  const HTTP_PROXY = `http://127.0.0.1:${await listen(t, proxy)}`;
  const directRequestsAfter = (env: object) =>
    sendWith({ HTTP_PROXY, ...env }, node.url).then(() => node.requests.length);
  assert.equal(await directRequestsAfter({ NODE_USE_ENV_PROXY: "1" }), 0);
  assert.equal(await directRequestsAfter({ NODE_OPTIONS: "--use-env-proxy" }), 0);
  assert.equal(await directRequestsAfter({}), 1);
  assert.equal(await directRequestsAfter({ NODE_USE_ENV_PROXY: "1", NO_PROXY: "127.0.0.1" }), 2);
  proxy.close();
  assert.equal(await directRequestsAfter({ NODE_USE_ENV_PROXY: "1" }), 3);
});

test("a compressed response is decoded", async () => {
  await using node = await StubNode.start();
  const cases: [string, string | Buffer][] = [
    ["gzip", zlib.gzipSync("value")],
    ["x-gzip", zlib.gzipSync("value")],
    ["identity", "value"],
  ];
  for (const [coding, content] of cases) {
    node.respond = () => new Reply(content, { "Content-Encoding": coding });
    const entry = await node.client.cache("c").get("k");
    assert.deepEqual([entry?.text(), entry?.data.buffer.byteLength], ["value", 5], coding);
  }
});

test("another encoding is named with the remedy", async () => {
  await using node = await StubNode.start();
  node.respond = () => new Reply(zlib.brotliCompressSync("value"), { "Content-Encoding": "br" });
  await using client = new Holdfast({ url: node.url, requestTimeout: "1s" });
  await assert.rejects(client.cache("c").get("k"), /Content-Encoding br .* honor Accept-Encoding/);
});

test("a response that cannot be decoded is retried", async () => {
  await using node = await StubNode.start();
  for (const coding of ["gzip", "deflate", "br", "zstd"]) {
    const replies = [new Reply("value"), new Reply("\xff damaged", { "Content-Encoding": coding })];
    node.respond = () => replies.pop();
    assert.equal((await node.client.cache("c").get("k"))?.text(), "value", coding);
  }
  assert.equal(node.requests[0]?.headers["accept-encoding"], "identity");
});

test("repeated headers are combined", async () => {
  await using node = await StubNode.start();
  node.respond = () => new Reply("1", { "Cache-Status": ["n1; hit; detail=stale", "edge; fwd=bypass"] });
  assert((await node.client.cache("c").get("k"))?.stale);
});

test("an informational response is skipped, and a URL is normalized", async (t) => {
  const seen: unknown[] = [];
  const server = http.createServer(({ headers, url }, response) => {
    seen.push(headers.host, url);
    response.writeEarlyHints({ link: "</a>; rel=preload" });
  });
  const port = await listen(t, server.on("request", accept));
  resolveTo(t, "127.0.0.1");
  await send(`HTTP://Straße:${port}/a/../b c/`);
  assert.deepEqual(seen, [`xn--strae-oqa:${port}`, "/b%20c/api/v1/queues/q/messages"]);
});

test("a call that cannot connect leaves the connection of keepalives open", async (t) => {
  await using node = await StubNode.start();
  node.respond = ({ line }) => {
    if (line.includes("/keepalive")) return {};
    // An unanswered poll would close the connections.
    if (line.includes("/events")) return new Reply('{"code":"forbidden"}', { Connection: "close" }, 403);
    return new Reply('{"session":"s","ttlMillis":12000,"token":"1"}', { Connection: "close" });
  };
  resolveTo(t, "127.0.0.1");
  await using client = new Holdfast({ url: node.url.replace("127.0.0.1", "node"), requestTimeout: "5s" });
  const hold = await client.lock("a");
  await until(() => node.seen(/keepalive/).length);
  resolveTo(t, "127.0.0.2");
  await assert.rejects(client.queue("q").send("x"), { name: "UnavailableError" });
  const count = node.seen(/keepalive/).length;
  await until(() => node.seen(/keepalive/).length > count || hold.signal.aborted);
  assert(!hold.signal.aborted);
  resolveTo(t, "127.0.0.1");
});
