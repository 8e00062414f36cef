import { randomUUID } from "node:crypto";
import { validateHeaderValue } from "node:http";
import { Admission } from "./admission.js";
import type { Config } from "./config.js";
import { type Connections, connectionsOf, type HttpResponse, type Progress } from "./connections.js";
import { Content } from "./content.js";
import {
  ClosedError,
  ConfigurationError,
  fromProblem,
  HoldfastError,
  OutcomeUnknownError,
  type Problem,
  UnavailableError,
} from "./errors.js";
import { explain, type Failure, failureOf } from "./failures.js";
import { abortable, ignore, now, pause, RETRY_MILLIS, ResponseScope } from "./waiting.js";

export const TRANSIENT = [408, 500, 502, 503, 504];
const LANE_REQUESTS_MAX = 32;
/** No node accepts more. It would close the connection before its rejection could be read. */
const BODY_BYTES_MAX = 4 * 1024 * 1024;
const AVOID_MILLIS = 60_000;
/** How many attempts of a heartbeat can be unanswered at once. */
const HEARTBEAT_ATTEMPTS_MAX = 15;

/** Remembers the node that serves a queue, or a lease for copies, without a further hop. */
export interface Route {
  leader?: string;
}

/**
 * A request waits only for others of its lane, so that a burst of new work cannot delay the renewal or completion of
 * work in progress. The `unlimited` ones are few: those of the session itself, batches of extensions, and polls.
 */
type Lane = "ordinary" | "acquisition" | "renewal" | "completion" | "fill" | "fillWait" | "unlimited";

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
  /** Whether a `POST` changes nothing. */
  readOnly?: boolean;
  /** How long the node may block. */
  wait?: number;
  timeout?: number;
  route?: Route;
  /** The default is `ordinary`. */
  lane?: Lane;
  /** Whether a closed client still sends it, for a handler that is still running. */
  afterClose?: boolean;
  /** Whether the process may exit while an attempt waits for its response. */
  background?: boolean;
  /** For a keepalive or an extension, the time without a response after which a further attempt starts. */
  heartbeat?: number;
  key?: string | undefined;
  /** When the first attempt began, or the one that confirmed a heartbeat. */
  sent?: number;
  /** Whether a failed attempt may have taken effect. */
  uncertain?: boolean;
}

export interface Reply extends HttpResponse {
  /** The code of an accepted problem. */
  code?: string;
}

interface Node {
  connections: Connections;
  name?: string;
  failedAt: number;
}

/** A result, a final rejection, or a failure to retry. */
type Outcome = Reply | HoldfastError | Failure;

/** A request with the limits of its attempts. */
interface Call {
  request: Request;
  timeout: number;
  deadline: number;
  signal: AbortSignal | undefined;
  closed: AbortSignal | undefined;
}

/** Sends a request to one node after another, with the same idempotency key, until its outcome is definite. */
export class Transport {
  readonly #config: Config;
  readonly #nodes: Node[];
  readonly #lanes: Record<Lane, Admission>;
  readonly #open = new AbortController();

  constructor(config: Config) {
    this.#config = config;
    this.#lanes = {
      ordinary: new Admission(config.requestsMax),
      acquisition: new Admission(LANE_REQUESTS_MAX),
      renewal: new Admission(LANE_REQUESTS_MAX),
      completion: new Admission(LANE_REQUESTS_MAX),
      fill: new Admission(LANE_REQUESTS_MAX),
      fillWait: new Admission(LANE_REQUESTS_MAX),
      unlimited: new Admission(Infinity),
    };
    // The random part spreads the clients over the nodes.
    this.#nodes = connectionsOf(config).flatMap((ways) => {
      const failedAt = -AVOID_MILLIS - Math.random();
      return ways.map((connections) => ({ connections, failedAt }));
    });
  }

  async json<T>(request: Request, signal?: AbortSignal): Promise<T> {
    const { content } = await this.send(request, signal);
    return (content.data.length ? content.json() : {}) as T;
  }

  async send(request: Request, signal?: AbortSignal): Promise<Reply> {
    encodeBody(request);
    const lane = this.#lanes[request.lane ?? "ordinary"];
    const timeout = Math.min(request.timeout ?? Infinity, this.#config.timeout);
    // Closing aborts even these requests, or a silent cluster would keep the process alive.
    const closed = request.afterClose && this.#open.signal.aborted ? undefined : this.#open.signal;
    const call: Call = { request, timeout, deadline: now() + timeout + (request.wait ?? 0), signal, closed };
    let failure: Failure = { detail: "the requests ahead of it got no response" };
    let admitted = false;
    try {
      for (let backoff = 50; ; backoff = Math.min(2 * backoff, 1000)) {
        if (!admitted) call.deadline += await lane.enter(lineOf(request), signal);
        admitted = true;
        throwIfEnded(call);
        if (!hasTime(call)) throw giveUp(request, failure);
        const outcome = await (request.heartbeat ? this.#overlap(call, request.heartbeat) : this.#tryNodes(call));
        if (!("detail" in outcome)) {
          lane.progressAt = now();
          if (outcome instanceof HoldfastError) throw outcome;
          return outcome;
        }
        failure = outcome;
        const delay = backoff * (0.5 + Math.random()) + (outcome.retryAfter ?? 0);
        if (outcome.misconfigured || !hasTime(call, delay)) throw giveUp(request, failure);
        // A request that may have taken effect keeps its place, to be repeated while the nodes remember its key.
        if (!request.uncertain) {
          admitted = false;
          lane.leave();
        }
        await pause(delay, signal, closed);
      }
    } finally {
      if (admitted) lane.leave();
    }
  }

  close(): void {
    this.#open.abort();
    for (const node of this.#nodes) node.connections.close();
  }

  /** Makes at most one attempt at each node. */
  async #tryNodes(call: Call): Promise<Outcome> {
    const { request, timeout, deadline, signal, closed } = call;
    request.sent ??= now();
    let misconfigured = 0;
    let failure: Failure = { detail: "" };
    for (const node of this.#order(request.route)) {
      // A frozen node accepts connections, so an attempt must leave time for the others.
      const scope = new ResponseScope(Math.min(timeout / 3, deadline - now()) + (request.wait ?? 0), signal, closed);
      if (request.background) scope.unref();
      const progress: Progress = {};
      const outcome = await this.#attempt(node, request, progress, scope.signal).finally(() => scope.dispose());
      if (!("detail" in outcome)) return outcome;
      throwIfEnded(call);
      failure = { ...outcome, detail: `${node.connections.url} ${outcome.detail}` };
      if (outcome.retryAfter) return failure;
      if (outcome.misconfigured) misconfigured++;
      node.failedAt = now();
      node.connections.avoid(progress);
      if (!hasTime(call)) break;
    }
    return { ...failure, misconfigured: misconfigured === this.#nodes.length };
  }

  /**
   * Starts a further attempt after each interval without a response. A balancer can choose a frozen node many times in
   * a row, so there must be many attempts. The earlier ones continue, because a slow cluster would confirm none that is
   * short.
   */
  async #overlap(call: Call, heartbeat: number): Promise<Outcome> {
    const { request, timeout, deadline, signal, closed } = call;
    const interval = Math.max(Math.min(heartbeat, this.#config.timeout / 3), timeout / HEARTBEAT_ATTEMPTS_MAX);
    const round = new ResponseScope(deadline - now(), signal, closed);
    let result: Promise<Outcome> | Failure = { detail: "no node responded in time" };
    const attempt = async (node: Node, earlier: Node[], progress: Progress) => {
      const sent = now();
      // With a common key, a replayed response would confirm a later time than that of its effect.
      const pending = this.#attempt(node, { ...request, key: undefined }, progress, round.signal);
      const outcome = await pending.catch(ignore);
      if (round.signal.aborted) return;
      if (outcome && "detail" in outcome && !outcome.retryAfter) {
        result = { ...outcome, detail: `${node.connections.url} ${outcome.detail}`, misconfigured: false };
        node.failedAt = now();
        return pause(RETRY_MILLIS, round.signal);
      }
      for (const overtaken of earlier) if (overtaken !== node) overtaken.failedAt = now();
      request.sent = sent;
      result = pending;
      round.abort();
    };
    const nodes = this.#order(request.route);
    for (let index = 0; !round.signal.aborted; index++) {
      const node = nodes[index % nodes.length] as Node;
      const progress: Progress = {};
      const turn = new ResponseScope(interval, round.signal);
      await Promise.race([attempt(node, nodes.slice(0, index), progress), pause(Infinity, turn.signal)]);
      turn.dispose();
      if (!round.signal.aborted) node.connections.avoid(progress);
    }
    round.dispose();
    if (!(result instanceof Promise)) throwIfEnded(call);
    return result;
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

  async #attempt(node: Node, request: Request, progress: Progress, signal: AbortSignal): Promise<Outcome> {
    const headers = headersOf(request);
    const body = request.body instanceof Content ? request.body.data : null;
    let key: string | undefined;
    const exchange = () => {
      signal.throwIfAborted();
      if (key) headers.Authorization = `Bearer ${key}`;
      const outgoing = { method: request.method, headers, body, signal, background: !!request.background };
      return node.connections.exchange(`/api/v1/${targetOf(request)}`, outgoing, progress, !!request.heartbeat);
    };
    let reply: Reply;
    try {
      key = await abortable(this.#config.key(), signal);
      reply = await exchange();
      if (reply.status === 401) {
        const rejected = key;
        progress.sent = false;
        key = undefined;
        key = await abortable(this.#config.key(), signal);
        if (key !== rejected) reply = await exchange();
      }
    } catch (error) {
      const hasConnected = this.#nodes.some(({ name }) => name !== undefined);
      if (key === undefined) {
        const detail = `was not contacted, because the source of the key failed (${explain(error).reason})`;
        return { detail, error, misconfigured: !hasConnected };
      }
      const { uncertain = false, ...failure } = failureOf(error, progress, hasConnected, !!this.#config.fetch);
      request.uncertain ||= uncertain;
      return failure;
    }
    return classify(node, request, reply);
  }
}

/** Returns what takes turns within a lane: a queue, cache or lock, or the key whose load is awaited. */
function lineOf({ lane, path }: Request): string {
  return lane === "fillWait" ? path : path.split("/", 2).join("/");
}

function throwIfEnded({ signal, closed }: Call): void {
  signal?.throwIfAborted();
  if (closed?.aborted) throw new ClosedError();
}

/** An attempt with hardly any time would only make the outcome uncertain. */
function hasTime({ deadline, timeout }: Call, delay = 0): boolean {
  return deadline - now() - delay >= timeout / 10;
}

function encodeBody(request: Request): void {
  const { body } = request;
  if (body === undefined) return;
  const content = body instanceof Content ? body : new Content(Buffer.from(JSON.stringify(body)), "application/json");
  if (content.data.length > BODY_BYTES_MAX) {
    const detail = `a body of ${content.data.length} bytes is too large; store it elsewhere, and send a reference`;
    throw fromProblem({ status: 413, code: "body-too-large", detail });
  }
  request.body = content;
}

/** Returns the path with the query. */
export function targetOf({ path, query = {} }: Request): string {
  const pairs = Object.entries(query).map((pair) => pair.map(String).map(encodeURIComponent).join("="));
  return pairs.length ? `${path}?${pairs.join("&")}` : path;
}

function headersOf(request: Request): Record<string, string> {
  const headers: Record<string, string> = { ...request.headers, ...(request.uncertain && request.retryHeaders) };
  headers["User-Agent"] = "holdfast-client-typescript";
  // Reads are never redirected, and this header would keep a cache hit off a node's fast path.
  if (request.method !== "GET") {
    headers["Holdfast-Routing"] = "forward";
    request.key ??= randomUUID();
    headers["Idempotency-Key"] = request.key;
  }
  if (request.body instanceof Content) headers["Content-Type"] = request.body.contentType;
  for (const [name, value] of Object.entries(headers)) validateHeaderValue(name, value);
  return headers;
}

function classify(node: Node, request: Request, reply: Reply): Outcome {
  const { status, header, content } = reply;
  if (status >= 300 && status < 400) {
    return { detail: `redirects to ${header("Location")}, but redirects are not followed`, misconfigured: true };
  }
  const name = header("Holdfast-Node");
  let problem: Problem = { detail: `status ${status} is not from a Holdfast node` };
  if (name) {
    node.name = name;
    if (request.route) request.route.leader = header("Holdfast-Queue-Leader");
    if (status < 300) return reply;
    if (content.contentType.startsWith("application/problem+json")) problem = content.json() as Problem;
  }
  if (problem.code && request.accept?.includes(problem.code)) return { ...reply, code: problem.code };
  const detail = `responded: ${problem.detail}`;
  const cause = fromProblem({ ...problem, status });
  if (status === 429 && /^\d+$/.test(header("Retry-After") ?? "") && !header("Idempotency-Replayed")) {
    return { detail, cause, retryAfter: 1000 * Number(header("Retry-After")) };
  }
  if (TRANSIENT.includes(status) || (status >= 500 && !name)) {
    request.uncertain ||= status >= 500 && !(status === 503 && name);
    return name ? { detail, cause } : { detail };
  }
  if (name || [400, 413, 414, 429, 431].includes(status)) return cause;
  request.uncertain ||= status < 300;
  return { detail, misconfigured: true };
}

function giveUp(request: Request, { detail, misconfigured, cause, error }: Failure): Error {
  const { method, path, uncertain, readOnly = method === "GET" } = request;
  const message = `${method} ${path} failed: ${detail}`;
  const options = cause || error ? { cause: cause ?? error } : undefined;
  // An unused session expires harmlessly.
  if (uncertain && !readOnly && path !== "sessions") return new OutcomeUnknownError(message, options);
  if (misconfigured) return new ConfigurationError(`${message}; check the addresses and certificates`, options);
  // A problem such as a full queue names its own remedy.
  if (cause && !["no-leader", "outcome-unknown"].includes(cause.code)) return new UnavailableError(message, { cause });
  return new UnavailableError(`${message}; check that a majority of the nodes is running`, cause && { cause });
}
