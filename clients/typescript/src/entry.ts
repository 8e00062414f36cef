import { owned } from "./connections.js";
import { type Codec, Content } from "./content.js";
import type { Reply } from "./transport.js";

/** An entry as a batch or a view returns it, with its value in base64. */
export interface FoundItem {
  version: string;
  value: string;
  contentType?: string;
  remainingMillis?: number | null;
  stale?: boolean;
}

export class Entry<T = unknown> extends Content<T> {
  readonly #codec: Codec;

  constructor(
    codec: Codec,
    data: Uint8Array,
    contentType: string,
    readonly version: bigint,
    readonly stale = false,
  ) {
    super(data, contentType);
    this.#codec = codec;
  }

  /** The result of the client's serializer, or else parsed JSON, a string or bytes, according to the media type. */
  override get value(): T {
    return this.#codec.decode(this) as T;
  }

  /** @internal Returns an equal entry with its own bytes, which a caller may change. */
  clone(): Entry<T> {
    return new Entry(this.#codec, owned(this.data), this.contentType, this.version, this.stale);
  }
}

export function entryOf<T>(codec: Codec, item: FoundItem): Entry<T> {
  const { value, contentType, version, remainingMillis, stale = (remainingMillis ?? 1) <= 0 } = item;
  return new Entry(codec, owned(Buffer.from(value, "base64")), contentType ?? "", BigInt(version), stale);
}

/** Returns undefined for a miss. */
export function entryOfReply<T>(codec: Codec, { code, header, content }: Reply): Entry<T> | undefined {
  if (code) return undefined;
  const version = BigInt(String(header("ETag")).replace(/W\/|"/g, ""));
  const stale = header("Cache-Status")?.includes("detail=stale");
  return new Entry(codec, content.data, content.contentType, version, stale);
}
