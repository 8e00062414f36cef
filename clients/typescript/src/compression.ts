import * as zlib from "node:zlib";

const DECODERS = new Map<string, (data: Buffer) => Buffer>([
  ["gzip", zlib.gunzipSync],
  ["x-gzip", zlib.gunzipSync],
  // Some servers omit the zlib header, whose first four bits name the method 8.
  ["deflate", (data) => ((data.readUInt8() & 15) === 8 ? zlib.inflateSync(data) : zlib.inflateRawSync(data))],
  ["br", zlib.brotliDecompressSync],
  ["zstd", zlib.zstdDecompressSync],
]);

/**
 * Decodes a response that a proxy has compressed, although the client does not ask for that. Other names, such as
 * `identity` or a misplaced charset, change nothing.
 */
export function decompress(data: Buffer, contentEncoding = ""): Buffer {
  if (!data.length) return data;
  const codings = contentEncoding.toLowerCase().split(",");
  return codings.reduceRight((encoded, coding) => DECODERS.get(coding.trim())?.(encoded) ?? encoded, data);
}
