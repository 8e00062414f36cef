// Requests to the node that serves this page. No other host is contacted.

const ROOT = new URL('..', document.baseURI).href;
/** The URL of this node, as the command line takes it. */
export const NODE_URL = ROOT.slice(0, -1);
const KEY = 'holdfast.key';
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
}

export const key = {
  get: () => sessionStorage.getItem(KEY) || '',
  /** @param {string} value */
  set: value => sessionStorage.setItem(KEY, value),
  forget: () => sessionStorage.removeItem(KEY),
};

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
export async function call(method, to, {query, body, conditions, signal, limit = TIMEOUT_MILLIS, raw} = {}) {
  /** @type {Record<string, string>} */
  const headers = {
    Accept: raw ? '*/*' : 'application/json, application/problem+json',
    'Holdfast-Routing': 'forward',
    ...conditions,
  };
  if (key.get()) {
    headers.Authorization = `Bearer ${key.get()}`;
  }
  if (method !== 'GET') {
    headers['Content-Type'] = 'application/json';
    headers['Idempotency-Key'] = Array.from(crypto.getRandomValues(new Uint32Array(4)), part => part.toString(36)).join(
      '-',
    );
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
    throw new ApiError(0, {
      detail:
        method === 'GET'
          ? 'This node is not responding. Retrying.'
          : 'This node did not respond. Check whether the change was made before you repeat it.',
    });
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
    json = {detail: `The response is not JSON (status ${response.status}).`};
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
