import dns, { type LookupAddress } from "node:dns";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import type { LookupFunction, Socket } from "node:net";
import * as tls from "node:tls";
import { gunzipSync } from "node:zlib";
import type { Config } from "./config.js";
import { Content } from "./content.js";
import { now, onAbort } from "./waiting.js";

/** A node closes an idle connection after 60 seconds. */
const POOL = { keepAlive: true, timeout: 30_000, ALPNProtocols: ["http/1.1"] };
/** A proxy that does not announce its idle timeout could otherwise close a connection as it is reused. */
const UNANNOUNCED_IDLE_MILLIS = 4000;

export interface HttpRequest {
  method: string;
  headers: Record<string, string>;
  body: Uint8Array | null;
  signal: AbortSignal;
  /** Whether the process may exit during the exchange. */
  background: boolean;
}

export interface HttpResponse {
  status: number;
  header(name: string): string | undefined;
  content: Content;
}

/** How far an attempt has got. */
export interface Progress {
  /** The IP address that has accepted its connection. */
  address?: string | undefined;
  /** Whether the request can have left this process. */
  sent?: boolean;
}

/** Makes the exchanges with one URL. */
export interface Connections {
  readonly url: string;
  /** @param heartbeat whether to use the connections that stay open between keepalives and extensions */
  exchange(target: string, request: HttpRequest, progress: Progress, heartbeat: boolean): Promise<HttpResponse>;
  /** Closes the idle connections, which have probably failed too, and makes new ones try that address last. */
  avoid(progress: Progress): void;
  /** Closes all connections. A later exchange uses one of its own. */
  close(): void;
}

/** Returns the ways to reach each URL, in the order of preference. */
export function connectionsOf({ fetch, urls, warn }: Config): Connections[][] {
  if (fetch) return urls.map((url) => [throughFetch(url, fetch)]);
  const direct = { secureContext: urls.some(isSecure) ? trustedAuthorities(warn) : undefined };
  const ways = usesEnvironmentProxy() ? [{ ...direct, proxyEnv: process.env }, direct] : [direct];
  return urls.map((url) => ways.map((options) => new OwnConnections(url, options)));
}

function usesEnvironmentProxy(): boolean {
  const { env, execArgv } = process;
  const flags = [...execArgv, ...(env.NODE_OPTIONS ?? "").split(" ")];
  return env.NODE_USE_ENV_PROXY === "1" || flags.includes("--use-env-proxy");
}

function throughFetch(url: string, fetch: NonNullable<Config["fetch"]>): Connections {
  return {
    url,
    async exchange(target, { background: _, ...request }, progress) {
      progress.sent = true;
      const init = { ...request, headers: new Headers(request.headers), redirect: "manual" } as const;
      const response = await fetch(url + target, init);
      const data = Buffer.from(await response.arrayBuffer());
      return responseOf(response.status, (name) => response.headers.get(name) ?? undefined, data);
    },
    avoid() {},
    close() {},
  };
}

/** Does not use the global `fetch`, because frameworks replace it, some with one that caches. */
class OwnConnections implements Connections {
  readonly #calls: http.Agent;
  readonly #heartbeats: http.Agent;
  #failures = new Map<string, number>();
  #closed = false;

  constructor(
    readonly url: string,
    options: https.AgentOptions,
  ) {
    const { Agent } = isSecure(url) ? https : http;
    this.#calls = new Agent({ ...POOL, ...options, lookup: this.#lookup });
    this.#heartbeats = new Agent({ ...POOL, ...options, lookup: this.#lookup });
  }

  readonly #lookup: LookupFunction = (name, options, done) => {
    dns.lookup(name, options, (error, found: string | LookupAddress[], family) => {
      if (error || typeof found === "string") return done(error, found, family);
      const failedAt = ({ address }: LookupAddress) => this.#failures.get(address) ?? 0;
      this.#failures = new Map(found.map((each) => [each.address, failedAt(each)]));
      done(
        null,
        found.toSorted((a, b) => failedAt(a) - failedAt(b)),
      );
    });
  };

  async exchange(target: string, request: HttpRequest, progress: Progress, heartbeat: boolean): Promise<HttpResponse> {
    const { method, headers, body, signal, background } = request;
    const agent = heartbeat ? this.#heartbeats : this.#calls;
    const outgoing = (isSecure(this.url) ? https : http).request(this.url + target, { method, headers, agent });
    outgoing.setHeader("Accept-Encoding", "identity");
    if (this.#closed) outgoing.setHeader("Connection", "close");
    outgoing.on("socket", (socket) => track(background ? socket.unref() : socket, progress));
    const chunks: Buffer[] = [];
    const { promise, resolve, reject } = Promise.withResolvers<http.IncomingMessage>();
    outgoing.on("error", reject).on("response", (incoming) => {
      const { socket } = incoming;
      if (!heartbeat && !incoming.headers["keep-alive"])
        socket.once("free", () => socket.setTimeout(UNANNOUNCED_IDLE_MILLIS));
      incoming.on("error", reject).on("data", (chunk) => chunks.push(chunk));
      incoming.on("end", () => resolve(incoming));
    });
    outgoing.end(body);
    const removeListener = onAbort(signal, () => {
      reject(signal.reason);
      outgoing.destroy();
    });
    const response = await promise.finally(removeListener);
    const header = (name: string) => response.headers[name.toLowerCase()]?.toString();
    return responseOf(
      response.statusCode ?? 0,
      header,
      owned(decompress(Buffer.concat(chunks), header("Content-Encoding"))),
    );
  }

  avoid({ address, sent }: Progress): void {
    if (address) this.#failures.set(address, now());
    // If only new connections fail, as during an outage of the DNS, heartbeats depend on the established ones.
    if (!sent) return;
    for (const agent of [this.#calls, this.#heartbeats]) {
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
    }
  }

  close(): void {
    this.#closed = true;
    this.#calls.destroy();
    this.#heartbeats.destroy();
  }
}

/** Node keeps a request back until its socket is connected, and has completed any TLS handshake. */
function track(socket: Socket, progress: Progress): void {
  const onConnected = () => {
    progress.address = socket.remoteAddress;
  };
  const onReady = () => {
    onConnected();
    progress.sent = true;
  };
  if (!socket.connecting) onReady();
  else socket.once("connect", onConnected).once(socket instanceof tls.TLSSocket ? "secureConnect" : "connect", onReady);
}

function isSecure(url: string): boolean {
  return url.startsWith("https:");
}

function responseOf(status: number, header: HttpResponse["header"], data: Uint8Array): HttpResponse {
  return { status, header, content: new Content(data, header("Content-Type") ?? "") };
}

/** Some proxies compress responses although the request does not allow it. */
function decompress(data: Buffer, encoding = ""): Buffer {
  if (!data.length || ["", "identity"].includes(encoding.toLowerCase())) return data;
  try {
    return gunzipSync(data);
  } catch (error) {
    const remedy = "make the proxy honor Accept-Encoding";
    throw new Error(`cannot decode the Content-Encoding ${encoding} as gzip (${error}); ${remedy}`);
  }
}

/** The result has its own `buffer`, which applications may view as another typed array. */
export function owned(data: Uint8Array): Buffer {
  return Buffer.from(new Uint8Array(data).buffer);
}

/** Adds the file `HOLDFAST_CA` to the authorities that Node trusts. */
function trustedAuthorities(warn: Config["warn"]): tls.SecureContext | undefined {
  const file = process.env.HOLDFAST_CA;
  if (!file) return undefined;
  try {
    return tls.createSecureContext({ ca: [...tls.getCACertificates(), readFileSync(file, "utf8")] });
  } catch (error) {
    warn("cannot read the certificates in HOLDFAST_CA", error);
    return undefined;
  }
}
