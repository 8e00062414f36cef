import type { Progress } from "./connections.js";
import type { HoldfastError } from "./errors.js";

const NOT_CONNECTED = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|bad port)$/;
const UNTRUSTED = /CERT|UNABLE_TO_|INVALID_CA/;
const NO_TLS = /wrong version number|packet length too long/;
const CERTIFICATE_ALERT = /alert [a-z ]*(certificate|unknown ca)/;
const TRANSIENT = /TIMEOUT|ETIMEDOUT|ECONNRESET|EPIPE|timed out|alert internal error/;

/** An attempt to retry, unless every node is misconfigured. */
export interface Failure {
  detail: string;
  /** Whether the attempt may have taken effect. */
  uncertain?: boolean;
  misconfigured?: boolean;
  retryAfter?: number;
  /** The node's problem. */
  cause?: HoldfastError;
  /** Why there was no response. */
  error?: unknown;
}

/** Returns the code and the text of an error. Those of `fetch` are in its cause. */
export function explain(error: unknown): { code: string; reason: string; syscall: string | undefined } {
  const cause = ((error as Error | undefined)?.cause || error) as NodeJS.ErrnoException | undefined;
  const code = typeof cause?.code === "string" ? cause.code : String(cause?.message);
  return { code, reason: String(cause?.message || code).trim(), syscall: cause?.syscall };
}

/** Describes an attempt without a response. A client that has connected before waits for a refusal to end. */
export function failureOf(error: unknown, { sent }: Progress, hasConnected: boolean, usesFetch: boolean): Failure {
  const { code, reason, syscall } = explain(error);
  // With TLS 1.3, this failure of the handshake arrives after the request was written. The peer does not read it.
  if (CERTIFICATE_ALERT.test(reason)) {
    const detail = `requires a client certificate that it trusts (${reason}); pass a fetch that presents one`;
    return { detail, error, misconfigured: true };
  }
  if (UNTRUSTED.test(code)) {
    const variable = usesFetch ? "NODE_EXTRA_CA_CERTS" : "HOLDFAST_CA";
    const detail = `cannot be trusted (${reason}); ${variable} can name its authority's file`;
    return { detail, error, misconfigured: true };
  }
  // Only its errors show how far the application's `fetch` has got.
  const unsent = usesFetch ? NOT_CONNECTED.test(code) || syscall === "connect" || NO_TLS.test(reason) : !sent;
  if (!unsent) return { detail: `did not respond (${reason})`, error, uncertain: true };
  const stage = /SSL|EPROTO/.test(code) ? "failed the TLS handshake" : "cannot be reached";
  return {
    detail: `${stage} (${reason})`,
    error,
    misconfigured: !hasConnected && !TRANSIENT.test(`${code} ${reason}`),
  };
}
