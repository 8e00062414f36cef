/** Milliseconds, or a number with a unit, such as `"5s"`. */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h" | "d"}`;

const UNITS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const DURATIONS =
  /^(backoff(max)?|claim|deduplication|(lock)?delay|keepdead|lease|minhold|per|stale.+|(negative)?ttl|visibility|wait)$/i;

/** The exact bytes of a message or cache entry, with their media type. */
export class Content<T = unknown> {
  constructor(
    readonly data: Uint8Array,
    readonly contentType: string,
  ) {}

  text(): string {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(this.data);
  }

  json(): T {
    return JSON.parse(this.text());
  }

  /** Parsed JSON, a string or bytes, according to the media type. */
  get value(): T {
    if (/^[^;]*[/+]json\s*(;|$)/i.test(this.contentType)) return this.json();
    return (/^text\//i.test(this.contentType) ? this.text() : this.data) as T;
  }
}

export function encode(value: unknown): Content {
  if (value instanceof Content) return value;
  if (typeof value === "string") return new Content(Buffer.from(value), "text/plain;charset=utf-8");
  if (value instanceof ArrayBuffer) return encode(new Uint8Array(value));
  if (ArrayBuffer.isView(value)) {
    // A copy, so that a retry sends the same bytes.
    return new Content(
      new Uint8Array(value.buffer, value.byteOffset, value.byteLength).slice(),
      "application/octet-stream",
    );
  }
  const json = JSON.stringify(value);
  if (json === undefined || [Blob, Map, Promise, Set].some((type) => value instanceof type)) {
    throw new TypeError(`a body must be bytes, a string or a JSON value, not ${String(value)}`);
  }
  return new Content(Buffer.from(json), "application/json");
}

export function millis(name: string, duration: Duration): number {
  const [, count, unit = ""] = /^([\d.]+)([a-z]+)$/.exec(String(duration)) ?? [];
  const value = typeof duration === "number" ? duration : Number(count) * (UNITS[unit] ?? NaN);
  if (!(value >= 0 && value < Infinity)) {
    throw new TypeError(`${name} must be milliseconds or a duration such as "5s", not ${duration}`);
  }
  return value;
}

export function segment(name: string): string {
  if (typeof name !== "string" || /^\.{0,2}$/.test(name)) {
    throw new TypeError(`a name or key must be a string other than "", "." and "..", not ${JSON.stringify(name)}`);
  }
  return encodeURIComponent(name);
}

/** Returns options as the API formats them. The server rejects unknown ones. */
export function members(options: object): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || value === null) continue;
    if (DURATIONS.test(name)) result[name] = `${Math.ceil(millis(name, value))}ms`;
    else result[name] = /^(group)?rate$/i.test(name) ? members(value) : value;
  }
  return result;
}

/** Takes what remains of an options object after destructuring. */
export function rejectUnknown(rest: object): void {
  for (const name of Object.keys(rest)) throw new TypeError(`unknown option ${name}`);
}

export function requireFunction(name: string, value: unknown): void {
  if (typeof value !== "function") throw new TypeError(`${name} must be a function, not ${typeof value}`);
}
