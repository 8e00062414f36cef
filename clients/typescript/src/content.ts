import { types } from "node:util";
import { kindOf, wellFormed } from "./values.js";

const UTF_8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const UNSERIALIZED = /^(text\/plain|application\/octet-stream)\s*(;|$)/i;

/** The exact bytes of a message or cache entry, with their media type. */
export class Content<T = unknown> {
  constructor(
    readonly data: Uint8Array,
    readonly contentType: string,
  ) {}

  text(): string {
    return UTF_8.decode(this.data);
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

/** Replaces JSON as the format of message bodies and cache values. */
export interface Serializer {
  /** Encodes any value except bytes, a string and a `Content`. */
  encode(value: unknown): Content;
  /** Decodes any media type except `text/plain` and `application/octet-stream`. */
  decode(content: Content): unknown;
}

/** Converts between values and their bytes, and rejects a value that would lose data. */
export class Codec {
  constructor(private readonly serializer: Serializer | undefined) {}

  encode(value: unknown): Content {
    if (value instanceof Content) return copyOf(value.data, value.contentType);
    if (typeof value === "string") {
      return new Content(Buffer.from(wellFormed("a body", value)), "text/plain;charset=utf-8");
    }
    if (types.isAnyArrayBuffer(value)) return this.encode(new Uint8Array(value));
    if (ArrayBuffer.isView(value)) return copyOf(value, "application/octet-stream");
    if (!this.serializer) return new Content(Buffer.from(stringify(value)), "application/json");
    const content = this.serializer.encode(value);
    if (!(content instanceof Content) || UNSERIALIZED.test(content.contentType)) {
      throw new TypeError("a serializer must return a Content with a media type of its own, such as application/cbor");
    }
    return this.encode(content);
  }

  decode({ data, contentType }: Content): unknown {
    const content = new Content(data, contentType);
    return this.serializer && !UNSERIALIZED.test(contentType) ? this.serializer.decode(content) : content.value;
  }
}

function stringify(root: unknown): string {
  const json = JSON.stringify(root, function (this: Record<string, unknown>, key: string, value: unknown) {
    // These define a JSON form, but would be read back as a string or a plain object.
    const original = typeof value === "string" || typeof value === "object" ? this[key] : value;
    if (types.isDate(original) || types.isUint8Array(original)) throw notJson(kindOf(original), key);
    // An absent property is still undefined for the reader, and a method is not data.
    const omitted = (value === undefined || typeof value === "function") && !Array.isArray(this);
    if (!omitted && !isJson(value)) throw notJson(typeof value === "number" ? String(value) : kindOf(value), key);
    if (hasOnlyGetters(value)) throw notJson("an instance with only private fields", key);
    return value;
  });
  if (json === undefined) throw notJson(kindOf(root), "");
  return json;
}

/** Copies the bytes, so that a request that is queued or retried sends those of the call. */
function copyOf(data: ArrayBufferView, contentType: string): Content {
  const bytes = ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : data;
  return new Content(new Uint8Array(Buffer.from(bytes)), contentType);
}

function isJson(value: unknown): boolean {
  const kind = kindOf(value);
  if (kind === "Number") return Number.isFinite(Number(value));
  if (["Object", "Array", "String", "Boolean", "Null"].includes(kind)) return true;
  if (typeof value !== "object" || ArrayBuffer.isView(value) || /^(Error|Map|Set|Promise)$/.test(kind)) return false;
  // The other built-in objects have internal state only, and would become {}.
  return Object.keys(value ?? {}).length > 0;
}

/** Such an instance becomes `{}`. */
function hasOnlyGetters(value: unknown): boolean {
  if (typeof value !== "object" || !value || Array.isArray(value) || Object.keys(value).length) return false;
  const members = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(value) ?? {});
  return Object.entries(members).some(([name, { get }]) => get && name !== "__proto__");
}

function notJson(kind: string, key: string): TypeError {
  const found = key ? `${kind} (at ${JSON.stringify(key)})` : kind;
  return new TypeError(
    `a body must be bytes, a string or a JSON value, not ${found}; convert it, or set the option serializer`,
  );
}
