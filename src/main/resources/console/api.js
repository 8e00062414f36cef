// Requests to the node that serves this page. No other host is contacted.

import {apiKey, discardKey} from './credentials.js';
import {idempotencyKey} from './idempotency.js';

const ROOT = new URL('..', document.baseURI).href;
/** The URL of this node, as the command line takes it. */
export const NODE_URL = ROOT.slice(0, -1);
const TIMEOUT_MILLIS = 15000;

/** The node serving this page. */
export const node = {name: ''};

/** An error response, or no response (status 0). */
export class ApiError extends Error {
  /** @param {number} status @param {any} problem */
  constructor(status, problem) {
    super(problem.detail || problem.title || `The node returned ${status}.`);
    this.status = status;
    this.code = problem.code || '';
    this.title = problem.title || '';
  }

  /** Whether a write may have been applied despite this error. A proxy's responses have no code. */
  get isOutcomeUnknown() {
    return [0, 500, 504].includes(this.status) || (this.status >= 500 && !this.code);
  }
}

export const key = {get: () => apiKey};

/**
 * Builds a path with URL-encoded names.
 * @param {TemplateStringsArray} fixed
 * @param {...string} names
 */
export function path(fixed, ...names) {
  if (names.some(name => name === '.' || name === '..')) {
    throw new Error('"." and ".." cannot be names, because browsers remove them from paths. Use another name.');
  }
  return String.raw({raw: fixed}, ...names.map(encodeURIComponent));
}

/** @param {Query} [query] */
export function search(query = {}) {
  const given = Object.entries(query).filter(([, value]) => Boolean(value) || value === 0);
  return given.length === 0
    ? ''
    : `?${given.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join('&')}`;
}

/** @param {string} to a path below /api/v1 @param {Query} [query] */
export const address = (to, query) => `${ROOT}api/v1${to}${search(query)}`;

/**
 * Sends a request and returns the JSON response; if `raw`, its text, content type and ETag.
 * @param {string} method
 * @param {string} to
 * @param {CallOptions} [options]
 * @returns {Promise<any>}
 */
export async function call(method, to, options = {}) {
  const {query, body, conditions, signal, limit = TIMEOUT_MILLIS, raw, bearer = apiKey} = options;
  /** @type {Record<string, string>} */
  const headers = {
    Accept: raw ? '*/*' : 'application/json, application/problem+json',
    'Holdfast-Routing': 'forward',
    ...conditions,
  };
  if (bearer) {
    headers.Authorization = `Bearer ${bearer}`;
  }
  if (method !== 'GET') {
    headers['Content-Type'] = 'application/json';
    headers['Idempotency-Key'] = idempotencyKey(JSON.stringify([method, address(to, query), conditions, body]));
  }
  const timeout = AbortSignal.timeout(limit);
  let response;
  let text;
  try {
    response = await fetch(address(to, query), {
      method,
      headers,
      body: body && JSON.stringify(body),
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
      credentials: 'omit',
    });
    text = await response.text();
  } catch (failure) {
    if (signal?.aborted) {
      throw failure;
    }
    throw new ApiError(0, {detail: 'This node is not responding.'});
  }
  node.name = response.headers.get('Holdfast-Node') || node.name;
  if (raw && response.ok) {
    return {
      text,
      type: response.headers.get('Content-Type'),
      version: response.headers.get('ETag')?.replace(/\D/g, ''),
    };
  }
  let json;
  try {
    json = text ? JSON.parse(text) : {};
  } catch {
    // Such as the login page of a proxy, which is no success.
    throw new ApiError(response.ok ? 502 : response.status, {
      detail: `The response is not JSON (status ${response.status}).`,
    });
  }
  if (response.status === 401 && apiKey && bearer === apiKey) {
    discardKey(json.detail ?? 'The key was rejected.');
  }
  if (!response.ok) {
    throw new ApiError(response.status, json);
  }
  return json;
}

/** @param {string} to @param {Query} [query] */
export const get = (to, query) => call('GET', to, {query});

/** Throws if an item of a batch was rejected. @param {any} item */
export function accepted(item) {
  if (item.status >= 400) {
    throw new ApiError(item.status, {title: item.code, ...item});
  }
  return item;
}
