import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type OutgoingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type ClientOptions, Holdfast } from "holdfast-client";

export interface Seen {
  /** The method and the target, such as `GET caches/c/entries/k`. */
  line: string;
  headers: IncomingHttpHeaders;
  body: string;
}

export class Reply {
  constructor(
    readonly content: string | Uint8Array,
    readonly headers: OutgoingHttpHeaders = {},
    readonly status = 200,
  ) {}
}

export const never = (): Promise<never> => new Promise(() => {});

export async function until(condition: () => unknown): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${condition}`);
    await sleep(5);
  }
}

/** An HTTP server that grants every request and records it, with a client. */
export class StubNode implements AsyncDisposable {
  readonly requests: Seen[] = [];
  readonly warnings: string[] = [];
  readonly acks: string[] = [];
  connections = 0;
  url = "";
  client!: Holdfast;
  /** Replaces the response with a `Reply` or with JSON, unless it returns `undefined`. */
  respond: (request: Seen) => unknown = () => undefined;
  readonly #ready: object[] = [];
  readonly #server = createServer(async (request, response) => {
    const line = `${request.method} ${request.url?.replace("/api/v1/", "")}`;
    const seen = { line, headers: request.headers, body: await text(request).catch(never) };
    this.requests.push(seen);
    const result = (await this.respond(seen)) ?? (await this.#grant(seen));
    const { status, headers, content } = result instanceof Reply ? result : new Reply(JSON.stringify(result));
    const type = status < 300 ? "application/json" : "application/problem+json";
    response.writeHead(status, { "Holdfast-Node": "n1", "Content-Type": type, ETag: '"1"', ...headers }).end(content);
  });

  static async start(options: ClientOptions = {}): Promise<StubNode> {
    const node = new StubNode();
    node.#server.keepAliveTimeout = 600_000;
    await once(node.#server.on("connection", () => node.connections++).listen(0, "127.0.0.1"), "listening");
    node.url = `http://127.0.0.1:${(node.#server.address() as AddressInfo).port}`;
    const onWarning = (message: string) => node.warnings.push(message);
    node.client = new Holdfast({ url: node.url, key: "", requestTimeout: "5m", onWarning, ...options });
    return node;
  }

  enqueue(count: number, fields: object = {}): void {
    const message = { attempt: 1, fence: "1", body: "", visibilityMillis: 600_000, ...fields };
    for (let id = 0; id < count; id++) this.#ready.push({ id: `${id}`, receipt: `r${id}`, ...message });
  }

  seen(pattern: RegExp): Seen[] {
    return this.requests.filter(({ line }) => pattern.test(line));
  }

  extensions(): Seen[] {
    return this.requests.filter(({ body }) => body.includes("extends"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close(0);
    this.#server.close().closeAllConnections();
  }

  async #grant({ line, body }: Seen): Promise<object> {
    if (line === "POST sessions") return { session: "s", ttlMillis: 600_000 };
    if (line.includes("/events")) return never();
    if (line.includes("/batch")) return { messages: [{ status: 201, id: "0-1" }] };
    if (!/receive|settle/.test(line)) return { id: "0-1", token: "1", term: "1" };
    const { acks = [], releases = [], extends: extensions = [], receive, max = receive?.max ?? 0 } = JSON.parse(body);
    this.acks.push(...acks);
    if (!this.#ready.length) await sleep(50);
    const outcomes = [...acks, ...releases, ...extensions].map(() => ({ outcome: "done" }));
    return { outcomes, messages: this.#ready.splice(0, max) };
  }
}
