import { type Duration, millis } from "./values.js";

/** The problem details of a response. */
export interface Problem {
  readonly code?: string;
  readonly status?: number;
  readonly detail?: string;
  readonly [field: string]: unknown;
}

/** A failed operation. */
export class HoldfastError extends Error {
  override readonly name: string = this.constructor.name;

  /** @param code a stable problem code */
  constructor(
    message: string,
    readonly code: string,
    readonly problem: Problem = {},
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  /** The HTTP status, if a node has rejected the request. */
  get status(): number | undefined {
    return this.problem.status;
  }
}

/** Others still held the lock, the permits or the leadership when the wait ended. */
export class BusyError extends HoldfastError {}

/** A lock, permits or leadership were lost before they were released. */
export class GrantLostError extends HoldfastError {}

/** The key is missing, invalid or lacks the permission. */
export class NotAllowedError extends HoldfastError {}

/** No node served the request in time. It had no effect. */
export class UnavailableError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super(message, "unavailable", {}, options);
  }
}

/** No address leads to a trusted Holdfast node. */
export class ConfigurationError extends UnavailableError {}

/** A change got no definite response, and may have taken effect. */
export class OutcomeUnknownError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super(`${message}; it may have taken effect, so check the state`, "outcome-unknown", {}, options);
  }
}

/** The client, or a part of it, has been closed. */
export class ClosedError extends HoldfastError {
  constructor(subject = "the client") {
    super(`${subject} is closed`, "client-closed");
  }
}

/** Some messages or cache entries failed. */
export class BatchError extends HoldfastError {
  /** @param results the id of each message or the key of each entry, or else its error, in order */
  constructor(
    cause: HoldfastError,
    readonly results: readonly (string | HoldfastError)[],
    items = "messages",
  ) {
    super(`not all ${items} were accepted: ${cause.message}`, cause.code, cause.problem, { cause });
  }
}

/** Thrown by a handler to have its message redelivered after `delay` instead of the queue's backoff. */
export class RetryLaterError extends Error {
  override readonly name = "RetryLaterError";

  constructor(readonly delay: Duration) {
    super(`retry in ${millis("delay", delay)} ms`);
  }
}

/** Thrown by a handler to make its message a dead letter without further attempts. */
export class UnprocessableError extends Error {
  override readonly name = "UnprocessableError";
}

// A minifier renames classes, but not properties.
for (const [name, type] of Object.entries({
  BatchError,
  BusyError,
  ClosedError,
  ConfigurationError,
  GrantLostError,
  HoldfastError,
  NotAllowedError,
  OutcomeUnknownError,
  UnavailableError,
})) {
  Object.defineProperty(type, "name", { value: name });
}

const TYPES: [typeof HoldfastError, string[]][] = [
  [BusyError, ["lock-held", "permits-exhausted", "election-taken", "wait-timeout"]],
  [GrantLostError, ["lock-lost", "not-owner", "permits-lost", "leadership-lost", "session-gone"]],
  [NotAllowedError, ["unauthenticated", "forbidden"]],
];

export function fromProblem(problem: Problem): HoldfastError {
  const code = problem.code ?? `http-${problem.status}`;
  const type = TYPES.find(([, codes]) => codes.includes(code))?.[0] ?? HoldfastError;
  return new type(problem.detail ?? code, code, problem);
}

export function isOutage(error: unknown): boolean {
  return error instanceof UnavailableError || error instanceof OutcomeUnknownError;
}

export function hasCode(error: unknown, ...codes: string[]): boolean {
  return error instanceof HoldfastError && codes.includes(error.code);
}
