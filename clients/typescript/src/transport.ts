import { randomUUID } from "node:crypto";
import type { Config } from "./config.js";
import {
  ClosedError,
  ConfigurationError,
  fromProblem,
  OutcomeUnknownError,
  type Problem,
  UnavailableError,
} from "./errors.js";
import { Content, encode } from "./values.js";
import { abortable, now, pause, Scope } from "./waiting.js";

export const TRANSIENT = [408, 500, 502, 503, 504];
const AVOID_MILLIS = 60_000;
const NOT_CONNECTED = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|bad port)$/;
const UNTRUSTED = /CERT|UNABLE_TO_|INVALID_CA|WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/;

/** Remembers the node that serves a queue without a further hop. */
export interface Route {
  leader?: string | null;
}

/** Sending the same object again repeats the request with the same idempotency key. */
export interface Request {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  path: string;
  body?: unknown;
  query?: Record<string, unknown>;
  headers?: Record<string, string>;
  retryHeaders?: Record<string, string>;
  /** The problem codes that count as results. */
  accept?: string[];
  /** How long the node may block. */
  wait?: number;
  timeout?: number;
  route?: Route;
  key?: string;
  /** Whether a failed attempt may have taken effect. */
  uncertain?: boolean;
}

export interface Reply {
  status: number;
  headers: Headers;
  content: Content;
  /** The code of an accepted problem. */
  code?: string;
}

interface Node {
  url: string;
  name?: string;
  failedAt: number;
}

interface Failure {
  detail: string;
  misconfigured?: boolean;
  retryAfter?: number;
}

/** Sends a request to one node after another, with the same idempotency key, until its outcome is definite. */
export class Transport {
  readonly #config: Config;
  readonly #nodes: Node[];
  readonly #open = new Scope();

  constructor(config: Config) {
    this.#config = config;
    // The random part spreads the clients over the nodes.
    this.#nodes = config.urls.map((url) => ({ url, failedAt: -AVOID_MILLIS - Math.random() }));
  }

  async json<T>(request: Request, signal?: AbortSignal): Promise<T> {
    const { content } = await this.send(request, signal);
    return (content.data.length ? content.json() : {}) as T;
  }

  async send(request: Request, signal?: AbortSignal): Promise<Reply> {
    if (request.body !== undefined) request.body = encode(request.body);
    const timeout = Math.min(request.timeout ?? Infinity, this.#config.timeout);
    const wait = request.wait ?? 0;
    const deadline = now() + timeout + wait;
    for (let backoff = 50; ; backoff = Math.min(2 * backoff, 1000)) {
      let misconfigured = 0;
      let detail = "";
      let delay = backoff * (0.5 + Math.random());
      for (const node of this.#order(request.route)) {
        this.#check(signal);
        // A frozen node accepts connections, so an attempt must leave time for the others.
        const scope = new Scope(Math.min(timeout / 3, deadline - now()) + wait, signal, this.#open.signal);
        const outcome = await this.#attempt(node, request, scope.signal).finally(() => scope.dispose());
        if ("status" in outcome) return outcome;
        this.#check(signal);
        detail = `${node.url} ${outcome.detail}`;
        if (outcome.misconfigured) misconfigured++;
        if (outcome.retryAfter) delay += outcome.retryAfter;
        else node.failedAt = now();
        if (outcome.retryAfter || deadline - now() < timeout / 10) break;
      }
      if (misconfigured === this.#nodes.length) throw giveUp(request, detail, true);
      // An attempt with hardly any time would only make the outcome uncertain.
      if (deadline - now() - delay < timeout / 10) throw giveUp(request, detail, false);
      await pause(delay, signal, this.#open.signal);
    }
  }

  close(): void {
    this.#open.abort();
  }

  #check(signal?: AbortSignal): void {
    signal?.throwIfAborted();
    if (this.#open.signal.aborted) throw new ClosedError();
  }

  /** Prefers the route's leader, or else a node that may turn out to be it. */
  #order(route?: Route): Node[] {
    const rank = (node: Node) => {
      if (!route?.leader || now() - node.failedAt < AVOID_MILLIS) return 2;
      if (node.name === undefined) return 1;
      return node.name === route.leader ? 0 : 2;
    };
    return this.#nodes.toSorted((a, b) => rank(a) - rank(b) || a.failedAt - b.failedAt);
  }

  async #attempt(node: Node, request: Request, signal: AbortSignal): Promise<Reply | Failure> {
    const headers = headersOf(request);
    const query = Object.entries(request.query ?? {}).map((pair) => pair.map(String).map(encodeURIComponent).join("="));
    const url = `${node.url}/api/v1/${request.path}${query.length ? "?" : ""}${query.join("&")}`;
    const body = request.body instanceof Content ? request.body.data : null;
    let sent = false;
    const exchange = async (key: string): Promise<Reply> => {
      if (key) headers.set("Authorization", `Bearer ${key}`);
      sent = true;
      const response = await this.#config.fetch(url, {
        method: request.method,
        headers,
        body,
        signal,
        redirect: "manual",
      });
      const content = new Content(
        Buffer.from(await response.arrayBuffer()),
        response.headers.get("Content-Type") ?? "",
      );
      return { status: response.status, headers: response.headers, content };
    };
    let reply: Reply;
    try {
      const key = await abortable(this.#config.key(), signal);
      reply = await exchange(key);
      const rotated = reply.status === 401 ? await abortable(this.#config.key(), signal) : key;
      if (rotated !== key) reply = await exchange(rotated);
    } catch (error) {
      const cause = (error instanceof Error && error.cause ? error.cause : error) as NodeJS.ErrnoException | undefined;
      const code = typeof cause?.code === "string" ? cause.code : String(cause?.message);
      const reason = cause?.message || code;
      const misconfigured = this.#nodes.every(({ name }) => name === undefined);
      if (!sent)
        return { detail: `was not contacted, because the source of the key failed (${reason})`, misconfigured };
      if (UNTRUSTED.test(code)) return { detail: `cannot be trusted (${reason})`, misconfigured: true };
      if (NOT_CONNECTED.test(code) || cause?.syscall === "connect")
        return { detail: `cannot be reached (${reason})`, misconfigured };
      request.uncertain = true;
      return { detail: `did not respond (${reason})` };
    }
    return classify(node, request, reply);
  }
}

function headersOf(request: Request): Headers {
  const headers = new Headers({ ...request.headers, ...(request.uncertain && request.retryHeaders) });
  headers.set("Holdfast-Routing", "forward");
  request.key ??= randomUUID();
  if (request.method !== "GET") headers.set("Idempotency-Key", request.key);
  if (request.body instanceof Content) headers.set("Content-Type", request.body.contentType);
  return headers;
}

/** Returns a result or a failure to retry, and throws a final rejection. */
function classify(node: Node, request: Request, reply: Reply): Reply | Failure {
  const { status, headers, content } = reply;
  if (status >= 300 && status < 400) {
    return { detail: `redirects to ${headers.get("Location")}, but redirects are not followed`, misconfigured: true };
  }
  const name = headers.get("Holdfast-Node");
  let problem: Problem = { detail: `status ${status} is not from a Holdfast node` };
  if (name) {
    node.name = name;
    if (request.route) request.route.leader = headers.get("Holdfast-Queue-Leader");
    if (status < 300) return reply;
    if (content.contentType.startsWith("application/problem+json")) problem = content.json() as Problem;
  }
  if (problem.code && request.accept?.includes(problem.code)) return { ...reply, code: problem.code };
  const detail = `responded: ${problem.detail}`;
  if (status === 429 && /^\d+$/.test(headers.get("Retry-After") ?? "") && !headers.has("Idempotency-Replayed")) {
    return { detail, retryAfter: 1000 * Number(headers.get("Retry-After")) };
  }
  if (TRANSIENT.includes(status) || (status >= 500 && !name)) {
    request.uncertain ||= status >= 500 && !(status === 503 && name);
    return { detail };
  }
  if (name || [400, 413, 414, 429, 431].includes(status)) throw fromProblem({ ...problem, status });
  request.uncertain ||= status < 300;
  return { detail, misconfigured: true };
}

function giveUp({ method, path, uncertain }: Request, detail: string, misconfigured: boolean): Error {
  const message = `${method} ${path} failed: ${detail}`;
  // An unused session expires harmlessly.
  if (uncertain && method !== "GET" && path !== "sessions") return new OutcomeUnknownError(message);
  if (misconfigured) return new ConfigurationError(`${message}; check the addresses and certificates`);
  return new UnavailableError(`${message}; check that a majority of the nodes is running`);
}
