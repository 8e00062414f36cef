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
  /** When the read in progress becomes overdue, by performance.now(). */
  overdueAt: Infinity,
  /** @type {import('./api.js').ApiError | null} why the last read failed */
  error: null,
  /** @type {Me | null} null if GET /me failed */
  me: null,
  clusterName: '',
  /** Whether the page refreshes automatically. */
  live: true,
  /** @type {Question | null} */
  question: null,
  /** Whether the action of the dialog is in progress. */
  acting: false,
  /** @type {any} the result of the last action: text or rendered content */
  notice: '',
};

/** Set by main.js. @type {{redraw(): void, refresh(): void, navigate(hash: string): Promise<void>}} */
export const actions = {redraw: () => {}, refresh: () => {}, navigate: async () => {}};

export const redraw = () => actions.redraw();

export const refresh = () => actions.refresh();

/** Milliseconds since the last read; keeps ages counting between reads. */
export const elapsed = () => performance.now() - app.readAt;

/** Whether the last read succeeded. Otherwise the page is outdated, and must offer no action. */
export const isCurrent = () => !app.error;

const NOTICE_MILLIS = 10000;

let noticeTimer = 0;

/** Shows the result of an action, until the next action or failure, or for a few seconds. @param {any} content */
export function notify(content) {
  clearInterval(noticeTimer);
  noticeTimer = setInterval(() => {
    if (!document.querySelector('.notice:hover, .notice:focus-within')) {
      clearInterval(noticeTimer);
      app.notice = '';
    }
  }, NOTICE_MILLIS);
  app.notice = content;
  redraw();
}

/** @param {Question} question */
export function openDialog(question) {
  app.question = question;
  app.notice = '';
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
