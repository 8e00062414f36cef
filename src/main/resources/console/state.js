// Shared state. Call redraw() after a change.

export const app = {
  /** @type {Place} */
  place: {page: 'cluster', names: [], query: {}},
  /** @type {Page | null} */
  page: null,
  /** @type {any} the last data loaded */
  data: undefined,
  /** When it was loaded, by performance.now(). */
  readAt: 0,
  /** @type {import('./api.js').ApiError | null} why the last read failed */
  error: null,
  /** @type {Me | null} null if GET /me failed */
  me: null,
  /** Why the last key was rejected. */
  keyError: '',
  clusterName: '',
  /** Whether the page refreshes automatically. */
  live: true,
  /** @type {Question | null} */
  question: null,
  /** The result of the last action. */
  notice: '',
};

/** Set by main.js. @type {{redraw(): void, refresh(): void, navigate(hash: string): Promise<void>}} */
export const actions = {redraw: () => {}, refresh: () => {}, navigate: async () => {}};

export const redraw = () => actions.redraw();

export const refresh = () => actions.refresh();

/** Milliseconds since the last read; keeps ages counting between reads. */
export const elapsed = () => performance.now() - app.readAt;

const NOTICE_MILLIS = 30000;

let noticeTimer = 0;

/** @param {string} text */
export function notify(text) {
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => {
    app.notice = '';
  }, NOTICE_MILLIS);
  app.notice = text;
  redraw();
}

/** @param {Question} question */
export function openDialog(question) {
  app.question = question;
  redraw();
}

const ROLES = ['reader', 'writer', 'operator', 'admin'];

/** The prefixes of names for which the key has this role. @param {string} role @param {string} kind */
export function prefixes(role, kind) {
  const me = app.me;
  if (!me || !me.authenticationRequired || me.rules.length === 0) {
    return !me || ROLES.indexOf(me.role) >= ROLES.indexOf(role) ? [''] : [];
  }
  return me.rules.flatMap(rule => {
    const at = rule.indexOf('@');
    const colon = rule.indexOf(':', at);
    const covers =
      ['*', kind].includes(rule.slice(at + 1, colon)) && ROLES.indexOf(rule.slice(0, at)) >= ROLES.indexOf(role);
    return covers ? [rule.slice(colon + 1)] : [];
  });
}

/**
 * Whether the key has this role for the name, or else for all names. The server enforces it.
 * @param {string} role
 * @param {string} kind
 * @param {string} [name]
 */
export const hasRole = (role, kind, name = '') => prefixes(role, kind).some(prefix => name.startsWith(prefix));
