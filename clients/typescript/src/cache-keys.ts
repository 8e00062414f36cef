import { createHash } from "node:crypto";
import { requireName } from "./values.js";

const KEY_BYTES_MAX = 512;

export const DIGEST_MARKER = "sha256:";

/** Returns the key of an entry in the cluster. The Python client and the Spring Boot starter compute the same one. */
export function storedKey(key: string): string {
  return needsDigest(requireName(key)) ? digestOf(key) : key;
}

export function needsDigest(key: string): boolean {
  return Buffer.byteLength(key) > KEY_BYTES_MAX || key.includes("\0");
}

export function digestOf(text: string): string {
  return DIGEST_MARKER + createHash("sha256").update(text).digest("hex");
}
