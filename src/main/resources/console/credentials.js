// The API key of this tab. A document has one identity for its whole life: every change of the key loads the console
// again, which discards the state of all modules and the requests in progress.

const KEY = 'holdfast.key';
const REASON = 'holdfast.signOutReason';
/** In localStorage, the last sign-out of any tab. In sessionStorage, the last one before this tab signed in. */
const SIGN_OUT = 'holdfast.signOut';

/** @param {Storage} storage */
const lastSignOut = storage => storage.getItem(SIGN_OUT) ?? '';

/** The stored key, unless a tab has signed out since it was entered. */
function storedKey() {
  if (lastSignOut(sessionStorage) !== lastSignOut(localStorage)) {
    sessionStorage.removeItem(KEY);
  }
  return sessionStorage.getItem(KEY) ?? '';
}

/** Empty if the user has not signed in. */
export const apiKey = storedKey();

/** Why the previous document gave up its key. */
export const signOutReason = sessionStorage.getItem(REASON) ?? '';
sessionStorage.removeItem(REASON);

/** Hides the page first, because it would remain visible while a slow node serves the new one. */
function restart() {
  document.body.style.display = 'none';
  location.reload();
}

/** @param {string} key */
export function useKey(key) {
  sessionStorage.setItem(SIGN_OUT, lastSignOut(localStorage));
  sessionStorage.setItem(KEY, key);
  restart();
}

/** Gives up the key in this tab. @param {string} reason */
export function discardKey(reason) {
  sessionStorage.removeItem(KEY);
  sessionStorage.setItem(REASON, reason);
  restart();
}

/** Signs out all tabs, and leaves the page, whose address may contain a name. */
export function signOut() {
  localStorage.setItem(SIGN_OUT, String(Date.now()));
  history.replaceState(null, '', location.pathname);
  discardKey('Signed out.');
}

/** Follows a sign-out in another tab, and a change of the key while this document was in the back-forward cache. */
export function watchKey() {
  for (const event of ['storage', 'pageshow']) {
    addEventListener(event, () => storedKey() === apiKey || restart());
  }
}
