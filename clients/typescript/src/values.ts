/** Milliseconds, or a number with a unit, such as `"5s"`. */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h" | "d"}`;

/** Changes to settings, in which `null` restores a default. */
export type Patch<T> = T extends readonly unknown[] | string | number | boolean
  ? T
  : { [K in keyof T]?: Patch<T[K]> | null };

const UNITS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const DURATIONS =
  /^(backoff(max)?|catchup|claim|deduplication|(lock)?delay|every|for|keepdead|minhold|negativettl|olderthan|per|stale.+|visibility|wait)$/i;

export function millis(name: string, duration: Duration): number {
  const [, count, unit = ""] = /^([\d.]+)([a-z]+)$/.exec(String(duration)) ?? [];
  const value = typeof duration === "number" ? duration : Number(count) * (UNITS[unit] ?? NaN);
  if (!(value >= 0 && value < Infinity)) {
    throw new TypeError(`${name} must be milliseconds or a duration such as "5s", not ${duration}`);
  }
  return value;
}

/** Like `millis`, but accepts `Infinity` and `undefined`. */
export function timeLimit(name: string, duration: Duration | undefined): number | undefined {
  return duration === Infinity || duration === undefined ? duration : millis(name, duration);
}

/** The API takes 0 for "never", but a computed 0 means that no time is left. */
function lifetime(name: string, duration: Duration): string {
  if (duration === Infinity) return "0ms";
  const value = millis(name, duration);
  if (!value) throw new TypeError(`${name} must be positive; skip the call if no time is left, or pass Infinity`);
  return `${Math.ceil(value)}ms`;
}

export function segment(name: string): string {
  return encodeURIComponent(requireName(name));
}

export function requireName(name: string): string {
  if (typeof name !== "string" || /^\.{0,2}$/.test(name)) {
    throw new TypeError(`a name or key must be a string other than "", "." and "..", not ${JSON.stringify(name)}`);
  }
  return wellFormed("a name or key", name);
}

/** Returns options as the API formats them. The server rejects unknown ones. */
export function members(options: object, keepNull = false): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(requireOptions(options))) {
    if (value === undefined || (value === null && !keepNull)) continue;
    if (value === null) result[name] = null;
    else if (name === "ttl" || name === "lease") result[name] = lifetime(name, value);
    else if (DURATIONS.test(name)) result[name] = `${Math.ceil(millis(name, value))}ms`;
    else if (Number.isNaN(value)) throw new TypeError(`${name} must not be NaN`);
    else result[name] = /^(group)?rate$/i.test(name) ? members(value, keepNull) : value;
  }
  return result;
}

/** Returns the built-in type, such as `Set`. Unlike `instanceof`, it also works across Jest's realms. */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

/** Rejects a value in the place of options, which destructuring would ignore. */
export function requireOptions<T extends object>(options: T, expected = "an object with options"): T {
  const kind = kindOf(options);
  if (kind !== "Object" && kind !== "Module") throw new TypeError(`expected ${expected}, not ${kind}`);
  return options;
}

/** Returns the options if they have only the given names. */
export function known<T extends object>(options: T, ...names: (keyof T)[]): T {
  for (const name of Object.keys(requireOptions(options, `an object with options (${names.join(", ")})`))) {
    if (!names.includes(name as keyof T)) throw new TypeError(`unknown option ${name}; use ${names.join(", ")}`);
  }
  return options;
}

export function positiveInteger(name: string, value: number): number {
  if (!Number.isInteger(value) || value < 1)
    throw new RangeError(`${name} must be a positive integer, but is ${value}`);
  return value;
}

/** Rejects text that UTF-8 cannot represent. */
export function wellFormed(name: string, text: string): string {
  if (!text.isWellFormed()) throw new TypeError(`${name} must not contain half of a surrogate pair`);
  return text;
}

/** Returns the text of a string, a number, a boolean, or an object that defines its own, such as a database id. */
export function textOf(name: string, value: unknown): string {
  const kind = kindOf(value);
  const opaque = typeof value === "object" && (!value?.toString || String(value) === `[object ${kind}]`);
  if (opaque || Number.isNaN(value) || /^(Undefined|Array|Symbol|\w*Function)$/.test(kind)) {
    throw new TypeError(`${name} must be a string, not ${Number.isNaN(value) ? value : kind}`);
  }
  return wellFormed(name, String(value));
}
