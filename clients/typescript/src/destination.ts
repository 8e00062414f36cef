import type { Content } from "./content.js";
import { Handle } from "./context.js";
import { fromProblem, HoldfastError, OutcomeUnknownError, UnavailableError } from "./errors.js";
import { fence, type Guarded } from "./grants.js";
import { traceHeaders } from "./tracing.js";
import { type Request, type Route, TRANSIENT, targetOf } from "./transport.js";
import { type Duration, members, requireOptions, textOf } from "./values.js";
import { type Abortable, now, pause } from "./waiting.js";

/** Half of what a node accepts for the request line and all headers, which may include a large token. */
const TARGET_LENGTH_MAX = 4096;

export interface MessageOptions {
  group?: string;
  deduplicationId?: string;
  priority?: number;
  /** Must not be negative. For a time that may have passed, use `deliverAt`. */
  delay?: Duration;
  /** An ISO 8601 time, as from `Date.toISOString`. */
  deliverAt?: string;
  ttl?: Duration;
  attributes?: Readonly<Record<string, string>>;
}

export interface SendOptions extends MessageOptions, Guarded, Abortable {}

type MessageFields = Record<string, unknown> & { attributes?: Record<string, string> };

/** A queue or a topic. */
export abstract class Destination extends Handle {
  readonly #route: Route = {};

  /** Sends one message. If its options do not fit in a URL, it is sent as a batch of one. */
  protected async post<R>(
    value: unknown,
    options: SendOptions & { optional?: boolean; mandatory?: boolean },
  ): Promise<R> {
    const { guard, signal, optional, mandatory, ...rest } = requireOptions(options);
    const routing = members({ optional, mandatory });
    const body = this.context.config.codec.encode(value);
    const headers = sendHeaders(guard);
    const fields = messageFields(rest);
    const { attributes = {}, ...query }: MessageFields = { ...fields, ...routing };
    for (const [name, text] of Object.entries(attributes)) query[`attribute.${name}`] = text;
    const request: Request = {
      method: "POST",
      path: `${this.path}/messages`,
      query,
      headers,
      body,
      route: this.#route,
    };
    // Only a single send unpacks a structured CloudEvent.
    if (targetOf(request).length <= TARGET_LENGTH_MAX || /^application\/cloudevents/i.test(body.contentType))
      return this.context.transport.json(request, signal);
    const [result] = await this.postBatch<R>([batchItem(body, fields)], { headers, query: routing }, signal);
    if (result instanceof HoldfastError) throw result;
    return result as R;
  }

  /** Returns the result or the error of each item. */
  protected async postBatch<R>(
    items: object[],
    extras: Pick<Request, "headers" | "query">,
    signal?: AbortSignal,
  ): Promise<(R | HoldfastError)[]> {
    const { length } = items;
    const path = `${this.path}/messages/batch`;
    const request: Request = { ...extras, method: "POST", path, body: { messages: items }, route: this.#route };
    const { config, transport } = this.context;
    const definite = new Map<number, R | HoldfastError>();
    let failure: HoldfastError = new UnavailableError("the message's shard is unavailable");
    try {
      while (definite.size < length && now() < (request.sent ?? Infinity) + config.timeout) {
        const { messages } = await transport.json<{ messages: (R & { status: number })[] }>(request, signal);
        for (const [index, row] of messages.entries()) {
          if (TRANSIENT.includes(row.status)) request.uncertain ||= row.status !== 503;
          else definite.set(index, row.status < 300 ? row : fromProblem(row));
        }
        if (definite.size < length) await pause(100 + 200 * Math.random(), signal);
      }
    } catch (error) {
      if (signal?.aborted || !(error instanceof HoldfastError)) throw error;
      failure = error;
    }
    if (request.uncertain && !(failure instanceof OutcomeUnknownError))
      failure = new OutcomeUnknownError(failure.message);
    return Array.from({ length }, (_, index) => definite.get(index) ?? failure);
  }
}

export function sendHeaders(guard: Guarded["guard"]): Record<string, string> {
  return { ...fence(guard), ...traceHeaders() };
}

/** Validates the options of a message, so that they mean the same in a query and in a batch. */
export function messageFields({ attributes, ...options }: MessageOptions): MessageFields {
  const fields: MessageFields = members(options);
  for (const name of ["group", "deduplicationId", "subject"]) {
    if (name in fields) fields[name] = textOf(name, fields[name]);
  }
  if (attributes === undefined || attributes === null) return fields;
  const entries = Object.entries(requireOptions(attributes, "attributes as an object with strings"))
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, textOf(`the attribute ${name}`, value)] as const);
  if (new Set(entries.map(([name]) => name.toLowerCase())).size < entries.length)
    throw new TypeError("the names of attributes must differ in more than case");
  return { ...fields, attributes: Object.fromEntries(entries) };
}

export function batchItem({ data, contentType }: Content, fields: MessageFields): object {
  return { ...fields, base64: data.toBase64(), contentType };
}
