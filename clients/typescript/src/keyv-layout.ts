import { DIGEST_MARKER, digestOf, needsDigest } from "./cache-keys.js";
import type { Content } from "./content.js";
import { kindOf, wellFormed } from "./values.js";

/** Leaves room in a tag, which can have 128 characters. */
const LABEL_LENGTH_MAX = 100;

/** How the pairs of one Keyv namespace are stored. Instances of different versions share it, so it must not change. */
export class KeyvLayout {
  /** Begins the key of each entry, and no key of another namespace. */
  readonly prefix: string;
  readonly tag: string;

  constructor(namespace: string) {
    const escaped = escapeText(wellFormed("a namespace", namespace));
    const label = escaped.length > LABEL_LENGTH_MAX ? digestOf(namespace).replace(":", "~~") : escaped;
    this.prefix = `${label}:`;
    this.tag = `keyv:${label}`;
  }

  /** Returns the key of the entry. A digest follows the prefix, so that a listing finds it. */
  keyOf(key: string): string {
    if (typeof key !== "string") throw new TypeError(`a key must be a string, not ${kindOf(key)}`);
    if (!key.startsWith(DIGEST_MARKER) && key.isWellFormed()) {
      const entryKey = this.prefix + escapeText(key).replaceAll("~3A", ":");
      if (!needsDigest(entryKey)) return entryKey;
    }
    // JSON escapes unpaired surrogates, which UTF-8 would replace.
    return this.prefix + digestOf(JSON.stringify(key));
  }

  /** Returns the text of the entry. It includes a hashed key, which iteration could not recover otherwise. */
  textOf(key: string, value: unknown): string {
    if (typeof value !== "string") {
      throw new TypeError(`Keyv must serialize a value to a string, not ${kindOf(value)}; keep its serializer enabled`);
    }
    return this.#isHashed(this.keyOf(key)) ? JSON.stringify([key, value]) : wellFormed("a serialized value", value);
  }

  /** Returns the pair that an entry holds. */
  pairOf(entryKey: string, content: Content): [key: string, value: string] {
    if (this.#isHashed(entryKey)) return content.json() as [string, string];
    return [decodeURIComponent(entryKey.slice(this.prefix.length).replaceAll("~", "%")), content.text()];
  }

  /** Like `pairOf`, without the cost of decoding the key. */
  valueIn(entryKey: string, content: Content): string {
    return this.#isHashed(entryKey) ? this.pairOf(entryKey, content)[1] : content.text();
  }

  #isHashed(entryKey: string): boolean {
    return entryKey.startsWith(DIGEST_MARKER, this.prefix.length);
  }
}

/** Percent-encodes with a tilde. The result needs no encoding in a path, so a node serves its hits on the fast path. */
function escapeText(text: string): string {
  return encodeURIComponent(text).replaceAll("~", "%7E").replaceAll("%", "~");
}
