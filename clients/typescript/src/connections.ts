import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import * as tls from "node:tls";
import type { Config } from "./config.js";
import { Content } from "./content.js";
import { onAbort } from "./waiting.js";

/** A node closes an idle connection after 60 seconds. */
const POOL = { keepAlive: true, timeout: 30_000 };

export interface HttpRequest {
  method: string;
  headers: Record<string, string>;
  body: Uint8Array | null;
  signal: AbortSignal;
}

export interface HttpResponse {
  status: number;
  header(name: string): string | undefined;
  content: Content;
}

/** Makes HTTP exchanges on private connections. Frameworks replace the global `fetch`, some with one that caches. */
export class Connections {
  readonly #fetch: Config["fetch"];
  readonly #plain = new http.Agent(POOL);
  readonly #secure: https.Agent;
  #closed = false;

  constructor({ fetch, urls, warn }: Config) {
    this.#fetch = fetch;
    const secureContext = !fetch && urls.some(isSecure) ? trustedAuthorities(warn) : undefined;
    this.#secure = new https.Agent({ ...POOL, secureContext });
  }

  async exchange(url: string, request: HttpRequest): Promise<HttpResponse> {
    request.signal.throwIfAborted();
    if (!this.#fetch) return this.#request(url, request);
    const response = await this.#fetch(url, { ...request, headers: new Headers(request.headers), redirect: "manual" });
    const data = Buffer.from(await response.arrayBuffer());
    return responseOf(response.status, (name) => response.headers.get(name) ?? undefined, data);
  }

  /** Closes all connections. A later exchange uses one of its own. */
  close(): void {
    this.#closed = true;
    this.#plain.destroy();
    this.#secure.destroy();
  }

  #request(url: string, { method, headers, body, signal }: HttpRequest): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const request = isSecure(url)
        ? https.request(url, { method, headers, agent: this.#secure })
        : http.request(url, { method, headers, agent: this.#plain });
      if (this.#closed) request.setHeader("Connection", "close");
      const removeListener = onAbort(signal, () => {
        reject(signal.reason);
        request.destroy();
      });
      request.on("close", removeListener).on("error", reject);
      request.on("response", (response) => {
        const chunks: Buffer[] = [];
        const header = (name: string) => response.headers[name.toLowerCase()]?.toString();
        response.on("error", reject).on("data", (chunk) => chunks.push(chunk));
        response.on("end", () => resolve(responseOf(response.statusCode ?? 0, header, join(chunks))));
      });
      request.end(body);
    });
  }
}

function isSecure(url: string): boolean {
  return url.startsWith("https:");
}

function responseOf(status: number, header: HttpResponse["header"], data: Uint8Array): HttpResponse {
  return { status, header, content: new Content(data, header("Content-Type") ?? "") };
}

/** The result has its own `buffer`, which applications may view as another typed array. */
function join(chunks: Buffer[]): Buffer {
  return Buffer.from(new Uint8Array(Buffer.concat(chunks)).buffer);
}

/** Adds the file `HOLDFAST_CA` to the authorities that Node trusts. */
function trustedAuthorities(warn: Config["warn"]): tls.SecureContext | undefined {
  const read = (variable: string) => {
    const file = process.env[variable];
    try {
      return file ? [readFileSync(file, "utf8")] : [];
    } catch (error) {
      warn(`cannot read the certificates in ${variable}`, error);
      return [];
    }
  };
  const added = read("HOLDFAST_CA");
  if (!added.length) return undefined;
  // Node 20 lacks this function.
  const { getCACertificates } = tls as { getCACertificates?: () => string[] };
  const defaults = getCACertificates?.() ?? [...tls.rootCertificates, ...read("NODE_EXTRA_CA_CERTS")];
  return tls.createSecureContext({ ca: [...defaults, ...added] });
}
