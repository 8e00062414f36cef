import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { type Duration, millis, rejectUnknown } from "./values.js";

export interface ClientOptions {
  /** The addresses of all nodes, or that of a load balancer. The default is `HOLDFAST_URL`. */
  url?: string | readonly string[] | undefined;
  /** An API key or token, or a function that is called for each request. The default is `HOLDFAST_KEY`. */
  key?: string | (() => string | Promise<string>) | undefined;
  /** A file with the key or token, which is read for each request. */
  keyFile?: string | undefined;
  sessionName?: string;
  /** How soon the locks of a dead process are released. The default is 15 seconds. */
  sessionTtl?: Duration;
  /** How long a lost lock stays unavailable to others. */
  lockDelay?: Duration;
  /** How long a request is retried. The default is 15 seconds. */
  requestTimeout?: Duration;
  /** Replaces the global `fetch`, for example to present a client certificate. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  /** Receives the failures of background work. The default writes them to the console. */
  onWarning?: (message: string, cause?: unknown) => void;
}

export type Config = ReturnType<typeof configure>;

export function configure(options: ClientOptions) {
  if (typeof options !== "object") throw new TypeError('expected options, such as { url: "http://127.0.0.1:8081" }');
  const { url = process.env.HOLDFAST_URL, key, keyFile, fetch = globalThis.fetch, onWarning, ...session } = options;
  const { sessionName = "node", sessionTtl = "15s", lockDelay = 0, requestTimeout = "15s", ...rest } = session;
  rejectUnknown(rest);
  if (!url?.length) throw new TypeError("pass url, such as http://127.0.0.1:8081, or set HOLDFAST_URL");
  if (key !== undefined && keyFile !== undefined) throw new TypeError("pass either key or keyFile, not both");
  const ttl = millis("sessionTtl", sessionTtl);
  if (ttl < 2000 || ttl > 3_600_000) throw new RangeError(`sessionTtl must be 2s to 1h, but is ${ttl}ms`);
  const timeout = millis("requestTimeout", requestTimeout);
  if (!timeout) throw new RangeError("requestTimeout must be positive");
  return {
    urls: (typeof url === "string" ? url.split(",") : url).map(address),
    key: keyFile === undefined ? keySource(key) : keyFileSource(keyFile),
    session: { name: sessionName, ttl, lockDelay: millis("lockDelay", lockDelay) },
    timeout,
    fetch,
    warn: onWarning ?? ((message: string, cause?: unknown) => console.warn("holdfast:", message, cause ?? "")),
  };
}

function address(url: string): string {
  if (/[@?#]/.test(url)) throw new TypeError("an address cannot have credentials, a query or a fragment");
  if (!/^\s*https?:\/\//i.test(url) || !URL.canParse(url) || url.includes("/api/v1")) {
    throw new TypeError(`the address "${url}" must have the form http[s]://HOST:PORT, optionally with a proxy's path`);
  }
  return new URL(url).href.replace(/\/+$/, "");
}

function checked(key: string): string {
  if (!/^[!-~]+$/.test(key.trim())) throw new TypeError("the key must be one line of ASCII characters without spaces");
  return key.trim();
}

function keySource(key: ClientOptions["key"] = process.env.HOLDFAST_KEY): () => Promise<string> {
  if (typeof key === "function") return async () => checked(await key());
  const fixed = key ? checked(key) : "";
  return async () => fixed;
}

function keyFileSource(file: string): () => Promise<string> {
  let latest = checked(readFileSync(file, "utf8"));
  return async () => {
    try {
      latest = checked(await readFile(file, "utf8"));
    } catch {
      // The file may be missing or empty while it is replaced.
    }
    return latest;
  };
}
