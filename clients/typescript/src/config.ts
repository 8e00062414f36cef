import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { requireFunction } from "./callbacks.js";
import { Codec, type Serializer } from "./content.js";
import { type Duration, known, millis, positiveInteger, requireOptions } from "./values.js";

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
  /**
   * A shorter limit for the entries of caches. If it is set, `getOrLoad` bypasses an unavailable cache. After a
   * timeout, the other calls of that cache fail immediately until it responds again.
   */
  cacheTimeout?: Duration | undefined;
  /** How many ordinary requests are in progress at once. Further calls wait for their turn. The default is 32. */
  requestsMax?: number;
  /** The memory for the local copies of all caches. The default is 64 MiB. */
  localCopyBytes?: number;
  /** Replaces JSON as the format of message bodies and cache values. */
  serializer?: Serializer | undefined;
  /**
   * Makes the requests instead of the client's own connections, for example through a proxy. It must not cache, and
   * should use HTTP/1.1: over HTTP/2, the retries of a keepalive share one connection, even if its node is frozen.
   */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  /** Receives the failures of background work. The default writes them to the console. */
  onWarning?: (message: string, cause?: unknown) => void;
}

export type Config = ReturnType<typeof configure>;

export function configure(options: ClientOptions) {
  requireOptions(options, 'options, such as { url: "http://127.0.0.1:8081" }');
  const { url = process.env.HOLDFAST_URL, key, keyFile, fetch, onWarning, serializer, ...rest } = options;
  known(
    rest,
    "sessionName",
    "sessionTtl",
    "lockDelay",
    "requestTimeout",
    "cacheTimeout",
    "requestsMax",
    "localCopyBytes",
  );
  const { sessionName = "node", sessionTtl = "15s", lockDelay = 0, requestTimeout = "15s", requestsMax = 32 } = rest;
  if (!url?.length) throw new TypeError("pass url, such as http://127.0.0.1:8081, or set HOLDFAST_URL");
  if (key !== undefined && keyFile !== undefined) throw new TypeError("pass either key or keyFile, not both");
  const ttl = millis("sessionTtl", sessionTtl);
  if (ttl < 2000 || ttl > 3_600_000) throw new RangeError(`sessionTtl must be 2s to 1h, but is ${ttl}ms`);
  const timeout = millis("requestTimeout", requestTimeout);
  if (!timeout) throw new RangeError("requestTimeout must be positive");
  const cacheTimeout = rest.cacheTimeout === undefined ? undefined : millis("cacheTimeout", rest.cacheTimeout);
  if (cacheTimeout !== undefined && (!cacheTimeout || cacheTimeout > timeout)) {
    throw new RangeError(`cacheTimeout must be positive and at most requestTimeout, but is ${cacheTimeout}ms`);
  }
  if (serializer !== undefined) {
    requireFunction("serializer.encode", serializer.encode);
    requireFunction("serializer.decode", serializer.decode);
  }
  const warn: (message: string, cause?: unknown) => void = onWarning ? guarded(onWarning) : warnOnConsole;
  return {
    urls: (typeof url === "string" ? url.split(",") : url).map(address),
    key: keyFile === undefined ? keySource(key) : keyFileSource(keyFile),
    /** A function may return another key for each caller, which a shared request would not present. */
    sharesRequests: typeof key !== "function",
    session: { name: sessionName, ttl, lockDelay: millis("lockDelay", lockDelay) },
    timeout,
    cacheTimeout,
    fetch,
    requestsMax: positiveInteger("requestsMax", requestsMax),
    localCopyBytes: positiveInteger("localCopyBytes", rest.localCopyBytes ?? 64 * 1024 * 1024),
    codec: new Codec(serializer),
    warn,
  };
}

function warnOnConsole(message: string, cause?: unknown): void {
  console.warn("holdfast:", message, cause ?? "");
}

/** A listener that throws or rejects must not end background work, or the process. */
function guarded(listener: typeof warnOnConsole): typeof warnOnConsole {
  return async (message, cause) => {
    try {
      await listener(message, cause);
    } catch (error) {
      warnOnConsole(message, cause);
      warnOnConsole("onWarning has failed", error);
    }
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
