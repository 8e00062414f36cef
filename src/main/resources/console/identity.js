// Signing in with an API key, and the identity of the caller and of the cluster.

import {call, get, key} from './api.js';
import {app, notify, redraw, refresh} from './state.js';
import {html} from './parts/basics.js';

export async function loadIdentity() {
  try {
    [app.me, {name: app.clusterName}] = await Promise.all([get('/me'), get('/cluster')]);
  } catch {
    app.me = null; // the first read shows if a key is required
  }
  redraw();
}

/** @param {SubmitEvent} event */
async function signIn(event) {
  event.preventDefault();
  const given = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('key')).trim();
  key.set(given);
  try {
    await call('GET', '/cluster');
    await loadIdentity();
    app.error = null;
    refresh();
  } catch (error) {
    if (key.get() !== given) {
      return; // stale response
    }
    key.forget();
    app.keyError = /** @type {Error} */ (error).message;
    redraw();
  }
}

export function signOut() {
  key.forget();
  app.keyError = '';
  app.data = undefined;
  app.me = null;
  app.clusterName = '';
  notify('Signed out.');
  loadIdentity();
  refresh();
}

export const KeyForm = () => html`<section class="enter"><h1 tabindex="-1">This cluster requires an API key</h1>
  <form onSubmit=${signIn}>
    <label>API key <input type="password" name="key" required autocomplete="off" placeholder="hf_…" /></label>
    <button class="main">Sign in</button>
  </form>
  ${app.keyError && html`<p class="problem" role="alert">${app.keyError}</p>`}
  <p class="muted">The key is kept until you close this tab or sign out, and is sent to this node only.</p></section>`;
